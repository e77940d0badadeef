/// SQL that takes a new database back to an earlier format.
package enum FormerFormat {
    package static let runs = """
        UPDATE grdb_migrations SET identifier = '21-runs';
        PRAGMA user_version = 22;
        """

    package static let plans = """
        \(runs)
        DROP INDEX owner_of_run;
        ALTER TABLE recorded_suite ADD COLUMN run_plan TEXT;
        UPDATE recorded_suite SET run_plan = (SELECT plan FROM run WHERE run.id = recorded_suite.run);
        UPDATE grdb_migrations SET identifier = '20-plans';
        PRAGMA user_version = 21;
        """

    package static let origins = """
        \(plans)
        ALTER TABLE run ADD COLUMN has_carried INTEGER NOT NULL DEFAULT 1;
        ALTER TABLE run_score ADD COLUMN is_carried INTEGER NOT NULL DEFAULT 0;
        ALTER TABLE recorded_suite ADD COLUMN carried TEXT;
        ALTER TABLE recorded_suite RENAME COLUMN paper_table TO unused;
        CREATE TABLE carried_metric (run INTEGER, position INTEGER, metric TEXT, details TEXT);
        UPDATE grdb_migrations SET identifier = '19-origins';
        PRAGMA user_version = 20;
        """
}

import Statistics

/// Removes this machine's paths and the messages of scripts from a report, so that it can be shared.
extension ReportContent {
    /// A copy of the content without the full paths of this machine, and without the messages of scripts.
    public var withoutPaths: ReportContent {
        let settings = variants.flatMap { $0.settings ?? [] }.filter { !$0.isPrompt }.map(\.value)
        let paths = ShortPaths(
            projects: projectFolders, commands: [provenance.command],
            values: settings + variants.compactMap(\.folder), usersTexts: variants.map(\.title))
        return shortening(paths)
    }

    /// A copy without anything that a custom model or metric has said.
    package var withoutScriptMessages: ReportContent {
        var content = self
        content.scriptWarnings = []
        content.failures = failures.changing { $0.cause = $0.cause.withoutScriptMessage }
        for index in scores.indices {
            if let cause = scores[index].cause { content.scores[index].cause = cause.withoutScriptMessage }
        }
        return content
    }

    /// Returns the copy for an export, with short paths and without the messages of scripts. Names and prompts stay as they are.
    package func shortening(_ paths: ShortPaths) -> ReportContent {
        var content = withoutScriptMessages
        content.shortenFiles(paths)
        content.shortenProvenance(paths)
        content.shortenNotes(paths)
        content.shortenReasons(paths)
        return content
    }

    private mutating func shortenFiles(_ paths: ShortPaths) {
        storedVideos = storedVideos.mapValues { videos in
            videos.changing { video in
                video.path = video.path.map(paths.path)
                video.source = video.source.map(paths.path)
            }
        }
        variants = variants.changing { variant in
            variant.folder = variant.folder.map(paths.path)
            variant.settings = variant.settings?.changing { setting in
                if !setting.isPrompt { setting.value = paths.message(setting.value) }
            }
        }
        metrics = metrics.changing { metric in
            metric.program = metric.program.map(paths.message)
            metric.source = paths.message(metric.source)
        }
        reference = reference.map(paths.message)
    }

    private mutating func shortenProvenance(_ paths: ShortPaths) {
        provenance.command = paths.commands(provenance.command)
        provenance.reference = provenance.reference.map(paths.path)
        provenance.experiment = provenance.experiment.map(paths.path)
        provenance.deviations = provenance.deviations.map(paths.message)
        provenance.weights = provenance.weights.changing { $0.name = paths.message($0.name) }
        provenance.weightChecks = provenance.weightChecks?.changing {
            $0.reason = $0.reason.map(paths.message)
        }
        sources = sources?.changing { source in
            source.run = paths.path(source.run)
            source.experiment = source.experiment.map(paths.path)
        }
    }

    private mutating func shortenNotes(_ paths: ShortPaths) {
        notes = notes.map(paths.message)
        omissions = omissions.map(paths.message)
        groupingNotes = groupingNotes.map(paths.message)
        facts = facts.changing { fact in
            fact.note = fact.note.map(paths.message)
            if case .condition(let text) = fact.kind { fact.kind = .condition(paths.message(text)) }
        }
        files = files?.changing { files in
            files.summary = paths.message(files.summary)
            files.notes = files.notes.map(paths.message)
            files.leftOut = files.leftOut.changing { $0.places = $0.places.map(paths.path) }
        }
    }

    private mutating func shortenReasons(_ paths: ShortPaths) {
        func shortened(_ reason: Reason) -> Reason {
            switch reason {
            case .about(let file, let reason): .about(paths.message(paths.path(file)), shortened(reason))
            case .leftOut(let metric, let reason): .leftOut(metric: metric, shortened(reason))
            case .severalClips(let one, let other): .severalClips(paths.path(one), paths.path(other))
            case .other(let text): .other(paths.message(text))
            default: reason
            }
        }
        failures = failures.changing { $0.cause = shortened($0.cause) }
        scores = scores.changing { $0.cause = $0.cause.map(shortened) }
        setGaps = setGaps.changing { $0.cause = shortened($0.cause) }
        setValues = setValues.changing { value in
            value.result.cautions = value.result.cautions.changing { caution in
                caution.subject = caution.subject.map(paths.message)
                caution.matter = paths.message(caution.matter)
            }
        }
        metrics = metrics.changing { metric in
            guard var unavailable = metric.unavailable else { return }
            unavailable.reason = paths.message(unavailable.reason)
            unavailable.remedy = paths.message(unavailable.remedy)
            metric.unavailable = unavailable
        }
    }
}

extension Array {
    fileprivate func changing(_ change: (inout Element) -> Void) -> [Element] {
        var changed = self
        for index in indices { change(&changed[index]) }
        return changed
    }
}

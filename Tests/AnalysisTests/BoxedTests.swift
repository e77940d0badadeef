import Records
import Testing

@Suite struct BoxedTests {
    private struct Holder: Hashable {
        @Boxed var numbers = [1, 2]
    }

    @Test func changingACopyLeavesTheOriginal() {
        let original = Holder()
        var changed = original
        changed.numbers[0] = 5
        var replaced = changed
        replaced.numbers = [1, 2]
        #expect(original.numbers == [1, 2])
        #expect(changed.numbers == [5, 2])
        #expect(Set([original, changed, replaced]) == [original, changed])
    }
}

import Records
import Testing

@Suite struct SecretTests {
    @Test(arguments: [
        ("api_key", "abc", "abc"), ("apiKey", "abc", "abc"), ("hf-token", "abc", "abc"),
        ("db_password", "1234", "1234"),
        ("token", "hf_FAKEfake1", "hf_FAKEfake1"),
        ("key", "0123456789abcdef01234567", "0123456789abcdef01234567"),
        ("endpoint", "https://me:p@ss@example.invalid/v1", "p@ss"),
        ("url", "http://example.invalid/?a=1&api_key=abc&b=2", "abc"),
        ("headers", "Authorization: Bearer abc", "abc"),
    ])
    func credentialsAreFound(name: String, value: String, secret: String) {
        #expect(Secrets.found(inOption: name, value: value) == [secret])
    }

    @Test(arguments: [
        ("max_tokens", "77"), ("id_token", "[ID]"), ("token", "sks"), ("token", "<my-style-2>"),
        ("use_auth_token", "true"), ("auth", "oauth"), ("prompt", "a flag bearer walking-through-the-field"),
        ("api_key", ""), ("api_key", "$MY_KEY"), ("key_variable", "MY_API_KEY"),
        ("state_dict_key", "generator_ema"),
        ("endpoint", "https://me@example.invalid:8000/v1"), ("question", "Keep a secret: is it sharp?"),
        ("model", "hf_diffusers_baseline_with_a_long_name_2"),
    ])
    func otherOptionsAreHarmless(name: String, value: String) {
        #expect(Secrets.found(inOption: name, value: value).isEmpty)
    }

    @Test(arguments: [("auth", "sk-0123456789"), ("header", "Bearer abc-0123456789.defghij")])
    func aKeyIsFoundUnderAnUnusualName(name: String, value: String) {
        #expect(Secrets.found(inOption: name, value: value).map(value.hasSuffix) == [true])
    }

    @Test func aShortSecretIsMaskedOnlyAsAWholeValue() {
        let text = #"{"n":1234,"hash":"a1234b","password":"1234"}"#
        #expect(Secrets.masking(["1234"], in: text) == #"{"n":1234,"hash":"a1234b","password":"***"}"#)
    }
}

import Foundation
import Records
import Testing
import Workers

@Suite struct SecretTests {
    @Test(arguments: [
        ("api_key", "abc123", "abc123"), ("apiKey", "aBcDeFgH", "aBcDeFgH"),
        ("hf-token", "not-a-real-key-1", "not-a-real-key-1"),
        ("db_password", "1234", "1234"), ("password", "hunter", "hunter"),
        ("token", "hf_FAKEfake1", "hf_FAKEfake1"),
        ("key", "0123456789abcdef01234567", "0123456789abcdef01234567"),
        ("endpoint", "https://me:p@ss@example.invalid/v1", "p@ss"),
        ("url", "http://example.invalid/?a=1&api_key=abc1&b=2", "abc1"),
        ("headers", "Authorization: Bearer abc1", "abc1"), ("args", "--fast --api-key abc123", "abc123"),
        ("comment", "# first: export HF_TOKEN=hf_FAKEfake1", "hf_FAKEfake1"),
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
        ("model", "hf_diffusers_baseline_with_a_long_name_2"), ("luma_key", "0.2"), ("access_token", "42"),
        ("cache_key", "0123456789abcdef01234567"), ("watermark_secret", "hello"),
        ("ckpt", "https://example.invalid/a.pt?sv=2020&sig=Zm9vYmFy%3D"),
    ])
    func otherOptionsAreHarmless(name: String, value: String) {
        #expect(Secrets.found(inOption: name, value: value).isEmpty)
    }

    @Test(arguments: [
        "<your token>", "...", "hf_...", "sk-…", "xxx", "hf_" + String(repeating: "x", count: 34),
        "YOUR_API_KEY",
        "your-key-here", "not-needed", "changeme", "${TOKEN_2}", "$(cat token1.txt)", "{{ token }}",
    ])
    func aPlaceholderIsNoKey(_ value: String) {
        #expect(Secrets.found(inOption: "api_key", value: value).isEmpty)
        #expect(Secrets.found(inText: "# first: export HF_TOKEN=\(value)").isEmpty)
    }

    @Test(arguments: [
        "password: <yours>", "PASSWORD=xxxx", "password=your-password", "# password: ask the admin",
        "https://user:password@example.invalid", "https://user:$PASS@example.invalid",
    ])
    func aPlaceholderIsNoPassword(_ text: String) { #expect(Secrets.found(inText: text).isEmpty) }

    @Test(arguments: [
        ("bad key s3cr3t/value+1!", "bad key ***!"), ("GET /v1/s3cr3t%2Fvalue%2B1", "GET /v1/***"),
        ("cut at s3cr3t/valu…", "cut at ***…"), ("the second is second-key", "the second is ***"),
        (
            "429 for https://example.invalid/v1?alt=json&key=unknown1 today",
            "429 for https://example.invalid/v1?*** today"
        ),
        ("(https://example.invalid/a?download&sig=ab(cd)ef,gh12).", "(https://example.invalid/a?***)."),
        ("short in /dev/null with watercolor", "short in /dev/null with watercolor"),
        (
            "Missing key: decoder.weight at /a?download=true",
            "Missing key: decoder.weight at /a?download=true"
        ),
    ])
    func messagesAreMasked(message: String, masked: String) {
        let known = KnownSecrets(environment: [
            "MY_API_KEY": "s3cr3t/value+1", "OPENAI_API_KEYS": "first-key,second-key", "PIN_KEY": "short",
            "SSH_KEY": "/dev/null", "TRIGGER_TOKEN": "watercolor",
        ])
        #expect(known.masking(message) == masked)
    }

    @Test(arguments: 1...12) func aLogIsMaskedHoweverItArrives(pieceLength: Int) {
        let bytes = Array("aaab-key-1 and aab-key-1aab-key-1, aab-key".utf8)
        var mask = StreamMask(["aab-key-1"])
        var written = Data()
        for start in stride(from: 0, to: bytes.count, by: pieceLength) {
            written += mask.pass(bytes[start...].prefix(pieceLength))
        }
        #expect(String(decoding: written + mask.rest, as: UTF8.self) == "a*** and ******, aab-key")
    }

    @Test(arguments: [("auth", "sk-0123456789"), ("header", "Bearer abc-0123456789.defghij")])
    func aKeyIsFoundUnderAnUnusualName(name: String, value: String) {
        #expect(Secrets.found(inOption: name, value: value).map(value.hasSuffix) == [true])
    }

    @Test(arguments: ["sig=abcdefgh[1]'rest", "download&sig=abcdefgh", "sig=abcdefgh rest"])
    func aLinkIsMaskedToTheEndOfItsValue(query: String) {
        let link = "https://example.invalid/a?"
        #expect(Secrets.maskingLinks(inValue: link + query) == link + Secrets.mask)
    }

    @Test func aShortSecretIsMaskedOnlyAsAWholeValue() {
        let text = #"{"n":1234,"hash":"a1234b","password":"1234"}"#
        #expect(Secrets.masking(["1234"], in: text) == #"{"n":1234,"hash":"a1234b","password":"***"}"#)
    }
}

import PrivateHome

/// The temporary home folder of this test process and its children. It is empty at the start and removed at the end.
package enum TestHome {
    package static let path = String(cString: private_home())
}

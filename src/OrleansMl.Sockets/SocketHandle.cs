using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace OrleansMl.Sockets;

/// <summary>Owns a file descriptor. Calls in progress hold a reference, so a closed and possibly reassigned descriptor is never used.</summary>
[SupportedOSPlatform("linux")]
internal sealed class SocketHandle : SafeHandleZeroOrMinusOneIsInvalid
{
    /// <summary>Takes ownership of a descriptor.</summary>
    public SocketHandle(int descriptor)
        : base(ownsHandle: true) => SetHandle(descriptor);

    /// <inheritdoc/>
    protected override bool ReleaseHandle() => NativeSockets.Close((int)handle) == 0;
}

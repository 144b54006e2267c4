using System.IO.Pipes;
using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Platform;

internal sealed class NamedPipeTransport : ILocalTransport
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    public ILocalListener Listen(string path) => new NamedPipeListener(NameOf(path));

    public Stream Connect(string path)
    {
        var pipe = new NamedPipeClientStream(
            ".",
            NameOf(path),
            PipeDirection.InOut,
            NamedPipeListener.Options
        );
        try
        {
            pipe.Connect(ConnectTimeout);
            return pipe;
        }
        catch (Exception e) when (e is TimeoutException or UnauthorizedAccessException)
        {
            pipe.Dispose();
            throw new IOException($"No process of this user listens at '{path}'.", e);
        }
    }

    // Windows keeps pipes outside the file system, under names of limited length.
    private static string NameOf(string path) =>
        OperatingSystem.IsWindows()
            ? $"oml-{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(path)))}"
            : path;
}

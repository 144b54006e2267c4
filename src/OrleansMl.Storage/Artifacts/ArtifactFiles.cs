using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Storage.Artifacts;

/// <summary>File operations that allow for Windows, where a file that is open or mapped cannot be replaced and often not deleted.</summary>
internal static class ArtifactFiles
{
    private const int SharingViolation = unchecked((int)0x80070020);

    public static FileStream OpenRead(string path) =>
        new(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);

    public static bool IsIntact(ArtifactId id, string path)
    {
        try
        {
            using var file = OpenRead(path);
            return ArtifactId.FromDigest(SHA256.HashData(file)) == id;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Returns whether an operation failed because another handle or a mapping holds the file.</summary>
    public static bool IsInUse(Exception error) =>
        OperatingSystem.IsWindows()
        && error is UnauthorizedAccessException or IOException { HResult: SharingViolation };
}

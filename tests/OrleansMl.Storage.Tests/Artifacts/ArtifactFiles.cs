using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Storage.Tests.Artifacts;

/// <summary>Changes the files of a local store, as a failing disk would.</summary>
internal static class ArtifactFiles
{
    public static string PathOf(string store, ArtifactId id) =>
        Path.Combine(store, "objects", id.Hex[..2], id.Hex);

    /// <summary>Opens a stored file for writing. It stays read-only for later opens.</summary>
    public static FileStream Open(string store, ArtifactId id)
    {
        var file = new FileInfo(PathOf(store, id)) { IsReadOnly = false };
        var stream = file.Open(FileMode.Open, FileAccess.ReadWrite, FileShare.Read);
        file.IsReadOnly = true;
        return stream;
    }

    public static async Task DamageAsync(string store, ArtifactId id)
    {
        await using var file = Open(store, id);
        file.Position = file.Length / 2;
        var old = file.ReadByte();
        file.Position = file.Length / 2;
        file.WriteByte((byte)~old);
    }
}

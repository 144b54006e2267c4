namespace OrleansMl.Federated.Rounds;

/// <summary>A scratch directory that is deleted with its contents on disposal.</summary>
internal sealed class RoundFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("oml-round-").FullName;

    public string File(string name) => System.IO.Path.Combine(Path, name);

    public void Dispose() => Directory.Delete(Path, recursive: true);
}

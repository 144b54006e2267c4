namespace OrleansMl.Core.Artifacts;

/// <summary>The top folder of a run's, logged model's or registered version's files.</summary>
/// <param name="Key">The folder's key in the index.</param>
public readonly record struct FileRoot(string Key)
{
    /// <summary>Returns the root of a run's artifacts.</summary>
    public static FileRoot OfRun(string runId) => new($"run/{runId}");

    /// <summary>Returns the root of a logged model's files.</summary>
    public static FileRoot OfLoggedModel(string modelId) => new($"logged-model/{modelId}");

    /// <summary>Returns the root of a registered version's files.</summary>
    public static FileRoot OfVersion(string model, int version) => new($"model/{model}@{version}");
}

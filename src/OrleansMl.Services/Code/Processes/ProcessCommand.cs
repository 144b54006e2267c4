namespace OrleansMl.Services.Code.Processes;

/// <summary>A program to start.</summary>
/// <param name="Arguments">The program, followed by its arguments.</param>
/// <param name="Variables">All of its environment variables.</param>
/// <param name="Directory">Its working directory.</param>
internal sealed record ProcessCommand(
    IReadOnlyList<string> Arguments,
    IReadOnlyDictionary<string, string> Variables,
    string Directory
)
{
    /// <summary>The name of the container that the program starts, which must be removed with it; null if it starts none.</summary>
    public string? Container { get; init; }
}

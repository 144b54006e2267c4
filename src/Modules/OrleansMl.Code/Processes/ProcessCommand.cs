using System.Diagnostics;

namespace OrleansMl.Code.Processes;

/// <summary>A program to start.</summary>
/// <param name="Arguments">The program, followed by its arguments.</param>
/// <param name="Variables">All of its environment variables.</param>
internal sealed record ProcessCommand(
    IReadOnlyList<string> Arguments,
    IReadOnlyDictionary<string, string> Variables,
    string Directory
)
{
    /// <summary>The name of the container that the program starts, which must be removed with it; null if it starts none.</summary>
    public string? Container { get; init; }

    /// <summary>The value of <see cref="ProcessTree.TagVariable"/> that marks the program's processes.</summary>
    public string Tag { get; init; } = NewTag();

    public static string NewTag() => Guid.NewGuid().ToString("N");

    /// <summary>Replaces a process's environment variables with those of this command.</summary>
    public void SetVariables(ProcessStartInfo start)
    {
        start.Environment.Clear();
        foreach (var (name, value) in Variables)
            start.Environment[name] = value;
    }
}

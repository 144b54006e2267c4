using OrleansMl.Contracts.Work;

namespace OrleansMl.Core.Work;

/// <summary>Changes to a task's files that take effect together.</summary>
/// <param name="Files">Files that are in the artifact store. Each replaces any file of the same name.</param>
/// <param name="ReplacedPrefixes">Earlier files whose names have one of these prefixes are removed.</param>
[GenerateSerializer, Immutable]
[Alias("oml.WorkFileChanges")]
public sealed record WorkFileChanges(
    [property: Id(0)] IReadOnlyList<WorkFile> Files,
    [property: Id(1)] IReadOnlyList<string> ReplacedPrefixes
)
{
    /// <summary>Returns a task's files after the changes.</summary>
    public IReadOnlyList<WorkFile> ApplyTo(IEnumerable<WorkFile> earlier)
    {
        var names = Files.Select(file => file.Name).ToHashSet();
        return
        [
            .. earlier.Where(file =>
                !names.Contains(file.Name)
                && !ReplacedPrefixes.Any(prefix =>
                    file.Name.StartsWith(prefix, StringComparison.Ordinal)
                )
            ),
            .. Files,
        ];
    }
}

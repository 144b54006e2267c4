using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling;

namespace OrleansMl.Labeling.Documents;

/// <summary>The persistent state of a labeling. Version numbers survive a deletion, so that lineage never confuses two definitions.</summary>
[GenerateSerializer]
[Alias("oml.LabelingState")]
internal sealed record LabelingState
{
    private const int MaxVersions = 100;
    private const int MaxCharacters = 2_000_000;

    /// <summary>The highest version number assigned.</summary>
    [Id(0)]
    public int LastVersion { get; init; }

    /// <summary>The stored versions, oldest first.</summary>
    [Id(1)]
    public IReadOnlyList<LabelingSnapshot> Versions { get; init; } = [];

    /// <summary>The highest version number assigned to each function name.</summary>
    [Id(2)]
    public IReadOnlyDictionary<string, int> LastFunctionVersions { get; init; } =
        new Dictionary<string, int>();

    /// <summary>Whether a deletion has yet to remove the manual labels and cached votes.</summary>
    [Id(3)]
    public bool IsDeleting { get; init; }

    /// <summary>The state that a restore brings back; null unless the resource is in the trash.</summary>
    [Id(90)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LabelingSnapshot>? Trashed { get; init; }

    /// <summary>Numbers a labeling and its functions, and makes it the latest version.</summary>
    public LabelingState Add(LabelingSnapshot labeling)
    {
        var lastFunctionVersions = LastFunctionVersions.ToDictionary();
        var known = Versions
            .SelectMany(version => version.Functions)
            .ToLookup(function => function.Id.Split('@')[0]);
        labeling = labeling with { Functions = [.. labeling.Functions.Select(Number)] };

        var isUnchanged = Versions is [.., var latest] && MeaningOf(latest) == MeaningOf(labeling);
        var number = isUnchanged ? LastVersion : LastVersion + 1;
        return this with
        {
            LastVersion = number,
            Versions = Trim([
                .. Versions.Where(version => version.Version != number),
                labeling with
                {
                    Version = number,
                },
            ]),
            LastFunctionVersions = lastFunctionVersions,
        };

        LabelingFunction Number(LabelingFunction function)
        {
            if (function.Id.Length > 0)
                return function;

            // Undoing a change returns to the function's earlier version.
            var name = $"{labeling.Name}:{function.Name}";
            if (
                known[name].FirstOrDefault(earlier => earlier.Definition == function.Definition) is
                { } same
            )
                return function with { Id = same.Id };

            var version = lastFunctionVersions.GetValueOrDefault(function.Name) + 1;
            lastFunctionVersions[function.Name] = version;
            return function with { Id = $"{name}@{version}" };
        }
    }

    /// <summary>Writes everything that determines the labeled rows as text.</summary>
    private static string MeaningOf(LabelingSnapshot labeling)
    {
        var document = LabelingDocument.Parse(labeling.Document);
        return JsonSerializer.Serialize(
            labeling with
            {
                Version = 0,
                Document = $"{document.LabelModel} {document.Unlabeled}",
                Description = "",
                SavedAt = default,
                SavedBy = "",
            },
            ContractsJson.Options
        );
    }

    private static List<LabelingSnapshot> Trim(List<LabelingSnapshot> versions)
    {
        while (
            versions.Count > MaxVersions
            || (versions.Count > 1 && versions.Sum(SizeOf) > MaxCharacters)
        )
            versions.RemoveAt(0);

        return versions;
    }

    private static int SizeOf(LabelingSnapshot version) =>
        version.Document.Length
        + version.Functions.Sum(function => function.Definition.Length + function.Text.Length);
}

using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;
using OrleansMl.Labeling.Manual;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Documents;

/// <summary>Turns a labeling's document into a version: it fills in defaults, resolves shared functions and checks the result.</summary>
public sealed class LabelingCompiler(
    IGrainFactory grains,
    Labelings labelings,
    LabelingRowReader reader,
    IManualLabels manual,
    IProjects projects
)
{
    /// <summary>Returns the labeling without version numbers. Its own functions have an empty ID.</summary>
    /// <param name="name">The labeling's name.</param>
    /// <param name="text">The document.</param>
    /// <param name="previous">The latest version; null if there is none.</param>
    /// <exception cref="InvalidInputException">The document is invalid or does not fit its dataset.</exception>
    /// <exception cref="ConflictException">The change would detach manual labels.</exception>
    public async Task<LabelingSnapshot> CompileAsync(
        string name,
        string text,
        LabelingSnapshot? previous,
        CancellationToken cancellationToken
    )
    {
        var document = LabelingDocument.Parse(text);
        projects.Require(name, document.GetUses(name));
        CheckOutput(name, document);

        var dataset = await reader.FindAsync(document.Dataset, pinned: null, cancellationToken);
        var labeling = new LabelingSnapshot
        {
            Name = name,
            Version = 0,
            Document = text,
            Description = document.Description,
            Dataset = document.Dataset.Version is null
                ? document.Dataset.Name
                : $"{document.Dataset}",
            Classes = document.Classes,
            KnownLabels = document.KnownLabels,
            Key = [],
            Label = document.Label ?? document.KnownLabels ?? "label",
            Output = document.OutputOf(name),
            Functions = await ListFunctionsAsync(name, document, dataset, cancellationToken),
        };

        // Manual labels are attached to the key, so a default key must not follow the dataset's columns once they exist.
        var labels = await manual.ReadAsync(name, cancellationToken);
        var labeled = labels.Labels.Count + labels.Ties > 0 ? previous : null;
        labeling = labeling with
        {
            Key = document.Key ?? LabelingColumns.DefaultKey(labeling, dataset, labeled?.Key),
        };
        if (labeled is not null)
            CheckManualLabels(labeling, labeled, labels.Labels);

        await labelings.BindAsync(labeling, dataset, new PinnedVersions([]), cancellationToken);
        return labeling;
    }

    private static void CheckOutput(string name, LabelingDocument document)
    {
        var output = document.OutputOf(name);
        if (!ResourceName.IsValid(output))
            throw new InvalidInputException(
                $"output: the default dataset name '{output}' is too long. Set 'output' to a shorter name."
            );
        if (output == document.Dataset.Name)
            throw new InvalidInputException(
                $"output: the labeled rows would replace their source dataset, '{output}'. Choose another output dataset."
            );
    }

    private static void CheckManualLabels(
        LabelingSnapshot labeling,
        LabelingSnapshot previous,
        IReadOnlyDictionary<RowId, string> labels
    )
    {
        if (!labeling.Key.SequenceEqual(previous.Key))
            throw new ConflictException(
                $"The key columns of the labeling '{labeling.Name}' cannot change, because they link the existing manual labels to their rows. Keep the current key columns ({string.Join(", ", previous.Key.Take(20))}), or save the labeling under a new name."
            );
        if (labels.Values.Except(labeling.Classes).FirstOrDefault() is { } removed)
            throw new ConflictException(
                $"Labeling '{labeling.Name}' has manual labels of class '{removed}', so that class cannot be removed. Relabel those rows first, or save the labeling under a new name."
            );
    }

    private async Task<IReadOnlyList<LabelingFunction>> ListFunctionsAsync(
        string name,
        LabelingDocument document,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        List<LabelingFunction> functions = [];
        foreach (var entry in document.Functions)
        {
            if (entry.Use is { } reference)
            {
                var shared = await FindSharedAsync(name, reference, cancellationToken);
                functions.AddRange(
                    shared.Select(function => function with { Name = entry.Name ?? function.Name })
                );
            }
            else
            {
                functions.AddRange(
                    LabelingColumns.Expand(entry, document, dataset).Select(Describe)
                );
            }

            if (functions.Count > LabelingDocument.MaxFunctions)
                throw new InvalidInputException(
                    $"functions: expected at most {LabelingDocument.MaxFunctions} functions, got {functions.Count} or more. Remove or combine some."
                );
        }

        if (
            functions
                .CountBy(function => function.Name)
                .FirstOrDefault(count => count.Value > 1)
                .Key is
            { } repeated
        )
            throw new InvalidInputException(
                $"functions: the name '{repeated}' occurs more than once. Give each function its own name."
            );

        return functions;
    }

    private static LabelingFunction Describe(LabelingFunctionDocument function) =>
        new()
        {
            Name = function.Name!,
            Id = "",
            Kind = function.Kind,
            Text = function.Describe(),
            Definition = function.ToDefinition(),
        };

    private async Task<IReadOnlyList<LabelingFunction>> FindSharedAsync(
        string user,
        string reference,
        CancellationToken cancellationToken
    )
    {
        var parts = reference.Split(':', '@');
        if (parts[0] == user && parts.Length < 3)
            throw new InvalidInputException(
                $"The 'use' key contains '{reference}', which would make this labeling definition include itself. Refer to another definition instead. To reuse one of this definition's own functions, specify a saved version, as in {user}:FUNCTION@1."
            );

        var grain = grains.GetGrain<ILabelingGrain>(parts[0]);
        var latest = await grain.GetAsync(version: null, cancellationToken)
            ?? throw new NotFoundException(
                $"The 'use' key refers to the labeling definition '{parts[0]}', which was not found. Save that definition first."
            );
        if (parts is [_])
            return latest.Functions;

        if (parts is [_, var name])
            return
            [
                latest.Functions.FirstOrDefault(function => function.Name == name)
                    ?? throw new NotFoundException(
                        $"use: the labeling '{parts[0]}' has no function '{name}'{NearestName.Hint(name, [.. latest.Functions.Select(function => function.Name)])}"
                    ),
            ];

        foreach (var version in latest.Versions.Reverse())
        {
            var stored = await grain.GetAsync(version, cancellationToken);
            if (stored?.Functions.FirstOrDefault(function => function.Id == reference) is { } found)
                return [found with { Name = parts[1] }];
        }
        throw new NotFoundException(
            $"use: function {reference} was not found. To list the current function versions, run 'oml labeling show {parts[0]}'."
        );
    }
}

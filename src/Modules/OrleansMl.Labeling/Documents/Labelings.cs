using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Security;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Documents;

/// <summary>Finds a labeling with the versions of its dataset, lookup datasets and models.</summary>
public sealed class Labelings(
    IGrainFactory grains,
    LabelingRowReader reader,
    FunctionBinder binder,
    IProjects projects
)
{
    // Votes and probabilities are held in memory: 2 bytes per vote, and several numbers per row and class.
    private const long MaxVotes = 1_000_000_000;
    private const long MaxProbabilities = 200_000_000;

    /// <summary>Resolves the latest version of a labeling.</summary>
    /// <exception cref="NotFoundException">The labeling, or something that it reads, does not exist.</exception>
    /// <exception cref="InvalidInputException">The labeling no longer fits its dataset.</exception>
    public Task<ResolvedLabeling> ResolveAsync(string name, CancellationToken cancellationToken) =>
        ResolveAsync(new LabelTaskDocument { Labeling = name }, [], cancellationToken);

    /// <summary>Resolves the labeling of a task.</summary>
    /// <param name="task">The task's document.</param>
    /// <param name="inputs">The inputs of an earlier resolution, to use the same versions; empty for the current ones.</param>
    public async Task<ResolvedLabeling> ResolveAsync(
        LabelTaskDocument task,
        IReadOnlyList<string> inputs,
        CancellationToken cancellationToken
    )
    {
        var pins = new PinnedVersions(inputs);
        var reference = DatasetReference.Parse(task.Labeling);
        var labeling = await grains
            .GetGrain<ILabelingGrain>(reference.Name)
            .GetAsync(pins.Take() ?? reference.Version, cancellationToken)
            ?? throw new NotFoundException(
                $"Labeling '{task.Labeling}' was not found. Save it with 'oml labeling create'."
            );

        var source = task.Dataset ?? DatasetReference.Parse(labeling.Dataset);
        projects.Require(labeling.Name, ResourceUse.Read(ResourceKind.Dataset, source.Name));
        var dataset = await reader.FindAsync(source, pins.Take(), cancellationToken);
        return await BindAsync(labeling, dataset, pins, cancellationToken);
    }

    internal async Task<ResolvedLabeling> BindAsync(
        LabelingSnapshot labeling,
        DatasetManifest dataset,
        PinnedVersions pins,
        CancellationToken cancellationToken
    )
    {
        // A share may have been revoked since the labeling was saved.
        projects.Require(
            labeling.Name,
            labeling.Functions.SelectMany(function =>
                LabelingFunctionDocument.FromDefinition(function.Definition).GetUses()
            )
        );
        LabelingColumns.Check(labeling, dataset);
        CheckSize(labeling, dataset);

        var classes = new LabelClasses(labeling.Classes);
        List<BoundFunction> functions = [];
        foreach (var function in labeling.Functions)
        {
            try
            {
                var bound = await binder.BindAsync(
                    function,
                    classes,
                    dataset,
                    pins,
                    cancellationToken
                );
                if (bound.Columns.Any(column => column.Name == labeling.KnownLabels))
                    throw new InvalidInputException(
                        $"A labeling function must not read '{labeling.KnownLabels}', the column of known labels, because its accuracy is measured against that column. Use other columns."
                    );

                functions.Add(bound);
            }
            catch (InvalidInputException error)
            {
                throw new InvalidInputException(
                    $"Function '{function.Name}': {error.Message}",
                    error
                );
            }
        }
        return new ResolvedLabeling(labeling, dataset, functions);
    }

    private static void CheckSize(LabelingSnapshot labeling, DatasetManifest dataset)
    {
        var maxRows = Math.Min(
            MaxVotes / Math.Max(1, labeling.Functions.Count),
            MaxProbabilities / labeling.Classes.Count
        );
        if (dataset.Rows > maxRows)
            throw new InvalidInputException(
                $"Dataset {dataset.Id} is too large to label: it has {dataset.Rows:N0} rows. The limit is {maxRows:N0} rows for {labeling.Functions.Count} functions and {labeling.Classes.Count} classes. Label a sample, or use fewer functions."
            );
    }
}

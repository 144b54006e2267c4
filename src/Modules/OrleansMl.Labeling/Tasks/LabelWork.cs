using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Manual;
using OrleansMl.Labeling.Models;
using OrleansMl.Labeling.Votes;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Labeling.Tasks;

/// <summary>Fits a label model to a labeling's votes, and writes the rows with probabilistic labels as a dataset version.</summary>
public sealed class LabelWork(
    IGrainFactory grains,
    Labelings labelings,
    LabelingVotes votes,
    HumanLabelReader humans,
    IManualLabels manual,
    LabeledDatasetWriter writer,
    Derivations derivations,
    IProjects projects,
    TimeProvider time
) : IWork<LabelTaskDocument, LabelingResult>, IDerivedWork<LabelTaskDocument, LabelingResult>
{
    /// <summary>The task's kind.</summary>
    public const string Kind = "label";

    public static WorkTraits Traits =>
        new() { DerivesDataset = true, SubjectPage = "labelings/{subject}" };

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        LabelTaskDocument document,
        CancellationToken cancellationToken
    )
    {
        var resolved = await labelings.ResolveAsync(document, [], cancellationToken);
        await CheckOutputAsync(resolved, cancellationToken);
        return InputsOf(
            resolved,
            await manual.GetRevisionAsync(resolved.Labeling.Name, cancellationToken)
        );
    }

    /// <summary>An earlier result counts only while it is the latest version, which is the one that training reads by default.</summary>
    public async Task<bool> IsReusableAsync(
        LabelingResult result,
        CancellationToken cancellationToken
    ) =>
        (await Dataset(result.Dataset.Name).GetVersionAsync(version: null, cancellationToken))?.Id
        == result.Dataset;

    /// <inheritdoc/>
    public async Task<LabelingResult> RunAsync(
        WorkContext<LabelTaskDocument, LabelingResult> work,
        CancellationToken stop
    )
    {
        var resolved = await labelings.ResolveAsync(work.Document, work.MadeOf, stop);
        await CheckOutputAsync(resolved, stop);
        var human = await humans.ReadAsync(resolved, stop);
        var all = await votes.GetAsync(
            resolved,
            (done, total) => work.ReportAsync(done, total, "votes"),
            stop
        );

        var (model, labels) = await DedicatedThread.RunAsync(
            () => Fit(resolved, all, human, stop),
            stop
        );
        List<string> notes =
        [
            .. LabelNotes.Of(resolved, labels, human),
            .. model?.Warnings ?? [],
            .. VoteNotes.Of(resolved, all),
            .. human.Notes,
        ];
        if (await BlockedRows.FindWarningAsync(grains, resolved.Dataset.Id, stop) is { } blocked)
            notes.Insert(0, blocked);

        var inputs = InputsOf(resolved, human.Revision);
        var origin = new DatasetOrigin
        {
            Hash = Derivations.HashOf([Kind, .. inputs]),
            LabelingInputs = [.. inputs.Distinct()],
        };
        var manifest = await StoreAsync(
            work.Id,
            resolved,
            labels,
            origin,
            model is null ? notes : [model.Explanation, .. notes],
            stop
        );
        return Describe(resolved, manifest, labels, model) with
        {
            Computed = VoteNotes.Computed(all),
            Notes = notes,
        };
    }

    private async Task<DatasetManifest> StoreAsync(
        string task,
        ResolvedLabeling resolved,
        RowLabels labels,
        DatasetOrigin origin,
        IReadOnlyList<string> notes,
        CancellationToken stop
    )
    {
        // A document that spells the same inputs differently must not add a version, which would trigger another training.
        var output = Dataset(resolved.Labeling.Output);
        if (
            await output.GetVersionAsync(version: null, stop) is { } latest
            && latest.Origin?.Hash == origin.Hash
        )
            return latest;

        // An attempt that finds newer manual labels writes other shards, so it is a different command.
        var commit = await writer.WriteAsync(
            $"label/{Derivations.HashOf(task, origin.Hash)}",
            resolved,
            labels,
            stop
        ) with
        {
            Source = $"{resolved.Dataset.Id} with {resolved.Id}",
            Reading = notes,
            Origin = origin,
        };

        await LabelingLineage.RecordAsync(derivations, resolved, stop);
        return await GrainRetry.CallAsync(() => output.CommitAsync(commit, stop), time, stop);
    }

    private static IReadOnlyList<string> InputsOf(ResolvedLabeling resolved, long revision) =>
        revision == 0
            ? resolved.GetInputs()
            :
            [
                .. resolved.GetInputs(),
                LineageNodeIds.OfManualLabels(resolved.Labeling.Name, revision),
            ];

    private static (LabelModelResult? Model, RowLabels Labels) Fit(
        ResolvedLabeling resolved,
        IReadOnlyList<FunctionVotes> votes,
        HumanLabels human,
        CancellationToken stop
    )
    {
        var document = LabelingDocument.Parse(resolved.Labeling.Document);
        List<short[]> columns = [.. votes.Select(function => function.Votes)];
        var hasVotes = columns.Exists(column =>
            column.AsSpan().ContainsAnyExcept(LabelClasses.None)
        );
        if (!hasVotes && !human.Labels.AsSpan().ContainsAnyExcept(LabelClasses.None))
            throw new InvalidInputException(
                $"There are no labels to write: no row of {resolved.Dataset.Id} has been labeled, either manually or by a labeling function. Add labeling functions, or label some rows in the console."
            );

        if (!hasVotes)
        {
            var unlabeled =
                document.Unlabeled is UnlabeledRows.Keep ? UnlabeledRows.Keep : UnlabeledRows.Drop;
            return (null, new RowLabels(document.Classes, human.Labels, columns, [], unlabeled));
        }

        // Test labels must not influence the training labels, or test metrics would be too optimistic.
        short[] known = [.. human.Labels];
        for (var row = 0; row < known.Length; row++)
        {
            if (human.Splits[row] == DatasetSplits.Test)
                known[row] = LabelClasses.None;
        }

        var model = LabelModelSelection.Fit(
            new VoteMatrix(known.Length, document.Classes.Count, columns),
            known,
            new LabelModelOptions(LabelModelText.Parse(document.LabelModel)),
            stop
        );

        // Dropping the rows without votes distorts the class frequencies, but only known labels show what those rows are.
        var uncovered = document.Unlabeled;
        if (uncovered is UnlabeledRows.Auto)
            uncovered = model.Scores.Count > 0 ? UnlabeledRows.Prior : UnlabeledRows.Drop;
        return (
            model,
            new RowLabels(document.Classes, human.Labels, columns, model.Probabilities, uncovered)
        );
    }

    private static LabelingResult Describe(
        ResolvedLabeling resolved,
        DatasetManifest output,
        RowLabels labels,
        LabelModelResult? model
    ) =>
        new()
        {
            Dataset = output.Id,
            Labeling = resolved.Id,
            Source = resolved.Dataset.Id,
            Label = resolved.Labeling.Label,
            Rows = output.Rows,
            HumanRows = labels.HumanRows,
            FunctionRows = labels.FunctionRows,
            UncoveredRows = labels.UncoveredRows,
            Classes = labels.Counts,
            Functions = resolved.Functions.Count,
            LabelModel = model is null ? null : LabelModelText.NameOf(model.Chosen),
            Reason = model?.Explanation,
            Scores =
            [
                .. (model?.Scores ?? []).Select(score => new LabelModelCandidate
                {
                    Model = LabelModelText.NameOf(score.Kind),
                    Accuracy = score.Accuracy,
                    LogLoss = score.LogLoss,
                }),
            ],
            Correlated = LabelModelText.Describe(model?.Correlated ?? [], resolved.Labeling),
        };

    private async Task CheckOutputAsync(
        ResolvedLabeling resolved,
        CancellationToken cancellationToken
    )
    {
        var name = resolved.Labeling.Name;
        var output = resolved.Labeling.Output;
        projects.Require(name, ResourceUse.Store(ResourceKind.Dataset, output));

        var existing = await Dataset(output).GetVersionAsync(version: null, cancellationToken);
        if (
            existing is not null
            && (existing.Origin?.LabelingInputs is null || output == resolved.Dataset.Id.Name)
        )
            throw new InvalidInputException(
                $"The labeled rows would replace the dataset '{output}', which contains other data. Delete that dataset, or change the 'output' setting of the labeling '{name}'."
            );
    }

    private IDatasetGrain Dataset(string name) => grains.GetGrain<IDatasetGrain>(name);
}

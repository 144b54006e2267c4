using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Validation;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Reports;

/// <summary>Samples the rows of a report. No other part of a report reads a dataset.</summary>
internal sealed class ReportDataLoader(
    ModelSignatures signatures,
    ILocalArtifacts artifacts,
    IDatasetShards shards
)
{
    private const int MaxOtherColumns = 100;

    // Starting a thread costs more than reading the shard of a small append.
    private const int MaxInlineBytes = 8 << 10;
    private const int MaxInlineRows = 256;

    // Scoring a photo takes about a tenth of a second.
    private const int ShortImageFiles = 200;
    private const int FullImageFiles = 5_000;

    // The limits of each of the two samples. Wide rows and images reach the limit on values first.
    private static readonly (int Rows, int Values) ShortLimit = (10_000, 2_000_000);
    private static readonly (int Rows, int Values) FullLimit = (100_000, 16_000_000);

    /// <exception cref="Contracts.InvalidInputException">The dataset lacks a column that the model needs.</exception>
    public async Task<ReportData> LoadAsync(
        ReportSubject subject,
        ReportDocument request,
        CancellationToken stop
    )
    {
        var version = subject.Version;
        var dataset = subject.Dataset!;
        var target = ReportTarget.Of(version, dataset, request.Label);
        var judged = await JudgedModels.ReadAsync(artifacts, version, stop);
        var selection = RowSelection.Of(version, dataset, request.Split, subject.Originals, judged);
        var reader = new OutputReader(version, target);
        using var inputs = await MatchAsync(version, dataset, target.Truth.Name, stop);

        var features = SessionModel.FeaturesOf(inputs.Mapping);
        if (features.FirstOrDefault(column => column.Kind is ColumnKind.Tensor) is { } tensor)
            throw new Contracts.InvalidInputException(
                $"Reports do not apply to models that read a tensor column, such as '{tensor.Name}'. For the model's metrics, use: oml model evaluate {version.Id}"
            );

        var weakLabels = ProbabilisticLabels.Find(dataset, target.Truth.Name);
        var (others, omitted) = ChooseOtherColumns(
            dataset,
            features,
            [target.Truth.Name, .. target.Others],
            request,
            weakLabels
        );
        List<DatasetColumn> schema = [.. features, .. others];
        var limit = LimitOf(schema, request);
        List<ReportSample> samples =
        [
            new(dataset, selection.Split, limit, request.Seed, weakLabels)
            {
                Learned = selection.Learned,
                Only = selection.HeldOut,
            },
        ];
        if (selection.HasTraining && subject.Training is null)
            samples.Add(new(dataset, "train", limit, request.Seed));

        // Every version gets a short report, so its cost must not grow with the dataset.
        foreach (var pass in samples.GroupBy(sample => sample.Only))
        {
            var fraction =
                request.Full || pass.Key is not null
                    ? 1
                    : pass.Max(sample => sample.NeededFraction);
            foreach (var sample in pass)
                sample.ReadFraction = fraction;
            await ReadAsync(dataset, inputs, others, [.. pass], stop);
        }

        if (subject.Training is { } training)
        {
            samples.Add(
                new(
                    training,
                    training.Splits.Kind is SplitKind.Given ? "train" : RowSelection.All,
                    limit,
                    request.Seed
                )
            );
            await ReadAsync(training, inputs, others, [samples[^1]], stop);
            selection = selection with { MembershipObstacle = null };
        }
        if (weakLabels is { HasFunctionRows: true })
            selection = selection with
            {
                MembershipObstacle =
                    "the training labels came from labeling functions, so the losses of training rows and held-out rows are not comparable",
            };

        var rows = await DedicatedThread.RunAsync(
            () => samples.ConvertAll(sample => sample.Label(schema, target, reader)),
            stop
        );
        var unlabeled = samples[0].RowNumbers.Count - rows[0].Count;
        var implausible =
            reader.IsClassification || ImplausibleLabels.AreKeptBy(version)
                ? null
                : RemoveImplausible(target.Truth.Name, rows);
        var unexpected = UnexpectedLabels.Remove(reader, rows);
        string?[] notes =
        [
            selection.Note,
            inputs.Mapping.Note,
            weakLabels is null ? null : ProbabilisticLabels.Describe([weakLabels], selection.Split),
            subject.Training is null
                ? null
                : $"The report treats {subject.Training.Id} as the training data, because that dataset was specified when the model was imported.",
            unlabeled > 0
                ? $"{unlabeled:N0} rows without a value in '{target.Truth.Name}' were left out."
                : null,
            implausible?.Note,
            DescribeOmitted(omitted),
            target.Others.Count > 0
                ? $"The report describes the target '{target.Output}'. Use --label to choose one of the model's other targets: {string.Join(", ", target.Others)}."
                : null,
        ];
        return new ReportData(
            target,
            selection,
            inputs.Mapping,
            reader,
            rows[0],
            rows.ElementAtOrDefault(1) ?? ReportRows.Empty
        )
        {
            Notes = [.. notes.OfType<string>()],
            Stray = unexpected,
        };
    }

    /// <summary>Samples the rows of a named task: its features, and then the columns to slice by.</summary>
    /// <exception cref="Contracts.InvalidInputException">The split is empty.</exception>
    public async Task<ReportRows> LoadAsync(
        DatasetManifest dataset,
        TaskSample task,
        ReportDocument request,
        SectionWriter general,
        CancellationToken stop
    )
    {
        var (others, omitted) = ChooseOtherColumns(
            dataset,
            task.Features,
            task.Columns.Names,
            request,
            weakLabels: null
        );
        if (DescribeOmitted(omitted) is { } note)
            general.AddNote(note);

        List<DatasetColumn> schema = [.. task.Features, .. others];
        var limit = Math.Min(task.MaxRows, LimitOf(schema, request));
        var sample = new ReportSample(dataset, task.Split, limit, request.Seed)
        {
            Query = task.Columns.Query,
        };
        await ReadAsync(
            dataset,
            task.Inputs,
            task.Inputs is null ? schema : others,
            [sample],
            stop
        );
        return sample.Parts.Count > 0
            ? await DedicatedThread.RunAsync(() => sample.ToRows(schema), stop)
            : throw new Contracts.InvalidInputException(
                $"{dataset.Id} has no rows to evaluate in the split '{task.Split}'."
            );
    }

    public async Task<DatasetImages> OpenImagesAsync(
        ReportSubject subject,
        IEnumerable<ReportRows> samples,
        CancellationToken stop
    )
    {
        var hashes = samples
            .SelectMany(rows => rows.Schema.Zip(rows.Columns))
            .Where(column => column.First.Kind is ColumnKind.ImageFile)
            .SelectMany(column => column.Second.Texts!);
        var packs = (subject.Dataset!.ImagePacks ?? []).Union(subject.Training?.ImagePacks ?? []);
        return await DatasetImages.OpenAsync(artifacts, [.. packs], hashes, stop);
    }

    public async Task<RowInputs> MatchAsync(
        ModelVersionSnapshot version,
        DatasetManifest dataset,
        string? label,
        CancellationToken stop
    )
    {
        var source = RowSource.Of(dataset) with { AllowsOrder = true, Target = label };

        // The training rows already hold their features, with the values that training saw.
        return dataset.Id == version.Lineage.Dataset
            ? new RowInputs(TrainedColumns.SignatureOf(version), source)
            : await signatures.OfRowsAsync(version.Id, source, stop);
    }

    private static ImplausibleLabels? RemoveImplausible(string target, List<ReportRows> samples)
    {
        var labels = ImplausibleLabels.Find(target, samples.Sum(rows => rows.Count), () =>
            samples.SelectMany(rows => rows.Targets)
        );
        for (var i = 0; labels is not null && i < samples.Count; i++)
        {
            var rows = samples[i];
            int[] kept =
            [
                .. Enumerable
                    .Range(0, rows.Count)
                    .Where(row => !labels.Range.Excludes(rows.Targets[row])),
            ];
            if (kept.Length < rows.Count)
                samples[i] = rows.Take(kept);
        }
        return labels;
    }

    private static int LimitOf(List<DatasetColumn> schema, ReportDocument request)
    {
        var (maxRows, maxValues) = request.Full ? FullLimit : ShortLimit;
        var limit = Math.Clamp(maxValues / schema.Sum(ColumnRows.WidthOf), 32, maxRows);

        if (schema.Exists(column => column.Kind is ColumnKind.ImageFile))
            limit = Math.Min(limit, request.Full ? FullImageFiles : ShortImageFiles);
        return limit;
    }

    private static string? DescribeOmitted(int omitted) =>
        omitted > 0
            ? $"{omitted:N0} columns that are not model inputs were left out of the report. To include one of these columns, pass it to --group."
            : null;

    private static async Task<IEnumerable<ColumnBatch>> JoinAsync(
        RowInputs inputs,
        Dictionary<string, ColumnBatch> columns,
        int rows,
        CancellationToken stop
    )
    {
        var joined = await inputs.JoinAsync(
            [.. inputs.Columns.Select(column => columns[column.Name])],
            rows,
            stop
        );
        return inputs
            .Mapping.Columns.Zip(joined.Columns)
            .DistinctBy(pair => pair.First.Name)
            .Select(pair => pair.Second);
    }

    private static (List<DatasetColumn> Kept, int Omitted) ChooseOtherColumns(
        DatasetManifest dataset,
        IReadOnlyList<DatasetColumn> features,
        IReadOnlyList<string> targets,
        ReportDocument request,
        ProbabilisticLabels? weakLabels
    )
    {
        HashSet<string?> needed =
        [
            .. request.Groups,
            .. targets,
            dataset.Splits.Group,
            dataset.Splits.Time,
            weakLabels?.Source,
        ];
        var all = dataset
            .Schema.Where(column => column is { Shape.Count: 0, Kind: not ColumnKind.ImageFile })
            .ExceptBy(
                features
                    .Select(feature => feature.Name)
                    .Concat(weakLabels?.Probabilities.Values ?? []),
                column => column.Name
            )
            .OrderByDescending(column => column.Name == targets.ElementAtOrDefault(0))
            .ThenByDescending(column => needed.Contains(column.Name))
            .ToList();
        return ([.. all.Take(MaxOtherColumns)], Math.Max(0, all.Count - MaxOtherColumns));
    }

    private async Task ReadAsync(
        DatasetManifest dataset,
        RowInputs? inputs,
        List<DatasetColumn> others,
        List<ReportSample> samples,
        CancellationToken stop
    )
    {
        List<DatasetColumn> read =
        [
            .. (inputs?.Columns ?? []).Concat(others).DistinctBy(column => column.Name),
        ];
        var blocks = samples[0].Only is { } only
            ? dataset
                .Shards.GetRanges()
                .SelectMany(range => range.Cut(ShardRuns.BlockRows))
                .Where(block => only.ContainsAny(block.Position, block.Rows))
            : dataset.Shards.SampleBlocks(samples[0].ReadFraction);
        foreach (var (_, shard, skip, take, position) in blocks)
        {
            var first = position;
            using var file = await artifacts.AcquireAsync(shard.Artifact, stop);
            using var batches = shards.ReadRows(file.Path, read, skip, take).GetEnumerator();
            var isTiny = shard is { Bytes: <= MaxInlineBytes, Rows: <= MaxInlineRows };
            while (
                isTiny ? batches.MoveNext() : await DedicatedThread.RunAsync(batches.MoveNext, stop)
            )
            {
                var batch = batches.Current;
                foreach (var sample in samples)
                {
                    if (sample.Draw(batch, read, first) is not { Length: > 0 } rows)
                        continue;

                    var taken = read.Index()
                        .ToDictionary(
                            pair => pair.Item.Name,
                            pair => ColumnRows.Take(batch.Columns[pair.Index], pair.Item, rows)
                        );
                    var features = inputs is null
                        ? []
                        : await JoinAsync(inputs, taken, rows.Length, stop);
                    sample.Parts.Add([.. features, .. others.Select(column => taken[column.Name])]);
                }
                first += batch.Rows;
            }
        }
    }
}

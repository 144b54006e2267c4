using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.FineTuning.Inputs;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Engines.Torch.Datasets.Text;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Appends rows to the tables of their splits and counts them.</summary>
internal sealed class TableFiller
{
    private readonly ModelPlan _plan;
    private readonly IReadOnlyList<HeadPlan> _heads;
    private readonly int[] _targets;
    private readonly (TokenEncoder Encoder, int[] Columns)? _task;
    private readonly DatasetVersionId _dataset;
    private readonly SplitTable[] _tables;
    private readonly IReadOnlyList<InputGroup> _groups;
    private readonly Dictionary<string, int>?[] _vocabularies;
    private readonly Dictionary<string, int>[] _classes;
    private readonly IReadOnlyList<long> _counted;
    private readonly RowChoice? _choice;
    private readonly TensorRowCheck _tensors;
    private readonly TrainingPart _part;
    private readonly ProbabilityLoader _probabilities;
    private readonly long[] _dealt = new long[2];
    private readonly HashSet<(bool IsEarlier, int Head, long Class)> _dealtClasses = [];
    private readonly int[] _filled;
    private readonly long[] _seen;
    private readonly List<(int Version, int Start)>[] _parts;
    private long _place = -1;

    /// <param name="tables">One table per split, plus one for old training rows, each sized for the rows kept.</param>
    /// <param name="counted">Rows of each split, by the dataset's statistics.</param>
    /// <param name="choice">Which training rows are kept; null: all.</param>
    /// <param name="part">This slot's partition of the kept rows.</param>
    /// <param name="probabilities">Loads the probabilistic labels, if there are any.</param>
    public TableFiller(
        ModelPlan plan,
        DatasetVersionId dataset,
        SplitTable[] tables,
        IReadOnlyList<long> counted,
        RowChoice? choice,
        TrainingPart part,
        ProbabilityLoader probabilities
    )
    {
        _counted = counted;
        _choice = choice;
        _part = part;
        _probabilities = probabilities;
        _filled = new int[tables.Length];
        _seen = new long[counted.Count];
        _parts = [.. tables.Select(_ => new List<(int, int)>())];
        _plan = plan;
        _tensors = new TensorRowCheck(plan);
        Examples = new ExampleCounts(plan);
        _heads = plan.Predicting();
        var columns = TargetColumns(plan);
        _targets = [.. _heads.Select(head => plan.Inputs.Count + columns.IndexOf(head.Column))];
        if (plan.Inputs is [{ Transform: TokenTransform { Encoding: { } encoding } tokens }])
            _task = (
                TokenEncoder.Create(encoding, tokens.Tokenizer!, tokens.MaxTokens, tokens.Chat),
                [.. encoding.Columns.Select(name => plan.Inputs.Count + columns.IndexOf(name))]
            );
        _dataset = dataset;
        _tables = tables;
        _groups = InputGroup.Of(_plan);
        _vocabularies =
        [
            .. _plan.Inputs.Select(input =>
                input.Transform switch
                {
                    CategoryTransform category => PlacesOf(category.Values),
                    TagsTransform tags => PlacesOf(tags.Values),
                    _ => null,
                }
            ),
        ];
        _classes =
        [
            .. _heads.Select(head =>
                head.Classes.Select((value, i) => (value, i)).ToDictionary(p => p.value, p => p.i)
            ),
        ];
    }

    /// <summary>Lists the distinct columns of the targets and of a task, which follow the input columns. Several outputs may share one.</summary>
    public static List<string> TargetColumns(ModelPlan plan) =>
        [
            .. plan.Predicting()
                .Select(head => head.Column)
                .Union(
                    plan.Inputs.SelectMany(input =>
                        (input.Transform as TokenTransform)?.Encoding?.Columns ?? []
                    )
                ),
        ];

    /// <summary>The dataset version that added the next rows.</summary>
    public int Version { get; set; }

    /// <summary>The tokenized rows so far.</summary>
    public ExampleCounts Examples { get; }

    /// <summary>The dataset's image files, if the plan reads any.</summary>
    public IImageFiles? Images { get; init; }

    /// <summary>Loads the sample weights and exposures; null leaves them out.</summary>
    public RowScaleLoader? Scales { get; init; }

    /// <summary>Adds a row and returns its table's index, or -1 if it lacks a target or was not selected.</summary>
    public int Add(DatasetBatch batch, int row)
    {
        var split = batch.Splits[row];
        if (split >= _counted.Count)
            throw Mismatch(
                $"rows in split number {split}, which the dataset statistics do not record"
            );
        if (_seen[split] >= _counted[split])
            throw Mismatch(
                $"more rows in split {_tables[split].Split} than the dataset statistics record"
            );
        _seen[split]++;
        _place++;
        for (var i = 0; i < _heads.Count; i++)
        {
            if (TableColumnWriter.IsMissing(batch.Columns[_targets[i]], row))
                return -1;
        }
        var number = (int)split;
        if (split > 0 && (_part.Follows || _probabilities.Excludes(batch, row)))
            return -1;
        if (split == 0 && _choice is not null)
        {
            var (kept, earlier) = _choice.Of(Version, _place);
            if (!kept)
                return -1;
            number = earlier ? _counted.Count : 0;
            if (_part.Of > 1)
                RecordClasses(batch, row, earlier);
        }
        // Assign round-robin, separately for new and old rows.
        if (split == 0 && _dealt[number == 0 ? 0 : 1]++ % _part.Of != _part.Place)
            return -1;

        Write(number, batch, row);
        return number;
    }

    /// <summary>Adds a row that the caller chose to the first table.</summary>
    /// <param name="batch">The batch that holds it.</param>
    /// <param name="row">Its index in the batch.</param>
    /// <param name="place">Its index in the dataset.</param>
    public void Add(DatasetBatch batch, int row, long place)
    {
        _place = place;
        Write(0, batch, row);
    }

    private void Write(int number, DatasetBatch batch, int row)
    {
        var table = _tables[number];
        var index = _filled[number]++;
        _tensors.Check(batch.Columns, row, _place);
        AddFeatures(table, index, batch.Columns, row);
        for (var i = 0; i < _heads.Count; i++)
            AddTarget(i, table.Targets[i], index, batch.Columns[_targets[i]], row);
        _probabilities.Write(batch, row, table, index, _place);
        Scales?.Write(batch, row, table, index, _place);
        if (table.Times is { } times)
            times[index][0] = TableColumnWriter.TimeKey(
                batch.Columns[table.Groups is null ? ^1 : ^2],
                row
            );
        if (table.Groups is { } groups)
            groups[index][0] = TableColumnWriter.GroupKey(batch.Columns[^1], row);
        if (_parts[number] is not [.., (var version, _)] || version != Version)
            _parts[number].Add((Version, index));
    }

    /// <summary>Returns the filled tables after checking each split's row count against the manifest.</summary>
    public IReadOnlyList<SplitTable> Complete()
    {
        for (var i = 0; i < _counted.Count; i++)
        {
            if (_counted[i] != _seen[i])
                throw Mismatch(
                    $"{_seen[i]} rows in split {_tables[i].Split}, but the dataset statistics record {_counted[i]}"
                );
        }
        return
        [
            .. _tables.Select(
                (table, i) => table.First(_filled[i]) with { Parts = [.. PartsOf(i)] }
            ),
        ];
    }

    /// <summary>Returns each output's classes in the chosen rows of all slots (null for all classes), or null if no such rows were dealt.</summary>
    public IReadOnlyList<long[]?>? ClassesOfAllSlots(bool includesEarlier)
    {
        if (_dealtClasses.Count == 0)
            return null;

        var byHead = _dealtClasses
            .Where(seen => includesEarlier || !seen.IsEarlier)
            .ToLookup(seen => seen.Head, seen => seen.Class);
        return [.. _heads.Select((head, i) => Present(head, [.. byHead[i].Distinct().Order()]))];

        static long[]? Present(HeadPlan head, long[] classes) =>
            classes.Length == 0 || classes.Length == head.Classes.Count ? null : classes;
    }

    private void RecordClasses(DatasetBatch batch, int row, bool isEarlier)
    {
        for (var i = 0; i < _heads.Count; i++)
        {
            if (_tables[0].Targets[i] is not TargetColumn.Category)
                continue;

            var label = CategoryText.Of(_heads[i].Source, batch.Columns[_targets[i]], row) ?? "";
            if (_classes[i].TryGetValue(label, out var number))
                _dealtClasses.Add((isEarlier, i, number));
        }
    }

    private IEnumerable<RowPart> PartsOf(int table) =>
        _parts[table]
            .Select(
                (part, i) =>
                    new RowPart(
                        part.Version,
                        part.Start,
                        (i + 1 < _parts[table].Count ? _parts[table][i + 1].Start : _filled[table])
                            - part.Start
                    )
            );

    private void AddFeatures(
        SplitTable table,
        int index,
        IReadOnlyList<ColumnBatch> columns,
        int row
    )
    {
        var input = 0;
        for (var g = 0; g < _groups.Count; g++)
        {
            switch (table.Features[g])
            {
                case FeatureColumn.Image { Transform.Mask: not null } masks:
                    var name = $"the mask in row {_place + 1:N0} of {_dataset}";
                    masks.Write(
                        index,
                        DatasetMasks.Read(masks.Transform, columns, row, Images!, name)
                    );
                    input++;
                    break;
                case FeatureColumn.Image image:
                    image.Write(index, columns[input++], row, Images);
                    break;
                case FeatureColumn.Category category:
                    category.Index[index][0] = IndexOf(input, columns[input], row);
                    input++;
                    break;
                case FeatureColumn.Dense dense:
                    input = WriteGroup(_groups[g], input, columns, row, dense.Values[index]);
                    break;
                case FeatureColumn.Sparse { Values: var sparse }:
                    input = WriteGroup(_groups[g], input, columns, row, sparse.Buffer);
                    sparse.Set(index, sparse.Buffer);
                    break;
            }
        }
    }

    /// <summary>Writes the floats of a group that begins with <paramref name="input"/>, and returns the input after it.</summary>
    private int WriteGroup(
        InputGroup group,
        int input,
        IReadOnlyList<ColumnBatch> columns,
        int row,
        Span<float> values
    )
    {
        for (var i = 0; i < group.Inputs.Count; i++)
        {
            var member = group.Inputs[i];
            if (member.Transform is CategoryTransform category)
                category.WriteForTrees(IndexOf(input, columns[input], row), values);
            else if (member.Transform is TokenTransform tokens)
                WriteTokens(tokens, input, columns, row, values);
            else if (member.Transform is TagsTransform tags)
                WriteTags(tags, input, columns[input].Texts![row] ?? "", values);
            else
                TableColumnWriter.WriteDense(member.Transform, columns[input], row, values);
            input++;
            values = values[
                (
                    member.Transform is CategoryTransform
                        ? member.Width
                        : InputGroup.DenseWidthOf(member.Transform)
                )..
            ];
        }
        return input;
    }

    private void WriteTokens(
        TokenTransform tokens,
        int input,
        IReadOnlyList<ColumnBatch> columns,
        int row,
        Span<float> values
    )
    {
        var example = tokens.Encoding is null ? null : EncodeTokens(columns, row);
        if (example is null)
            TableColumnWriter.WriteDense(tokens, columns[input], row, values);
        else
            tokens.Write(example, values);

        Examples.Add(
            example?.Remarks ?? ExampleRemarks.None,
            isFull: values[tokens.MaxTokens - 1] >= 0,
            tokens.MaxTokens,
            _place + 1
        );
    }

    private EncodedTokens EncodeTokens(IReadOnlyList<ColumnBatch> columns, int row)
    {
        var (encoder, positions) = _task!.Value;
        try
        {
            return encoder.Encode(
                Array.ConvertAll(positions, position => TaskValues.Of(columns[position], row))
            );
        }
        catch (InvalidInputException error)
        {
            throw new InvalidInputException(
                $"Row {_place + 1:N0} of {_dataset}: {error.Message}",
                error
            );
        }
    }

    private static Dictionary<string, int> PlacesOf(IReadOnlyList<string> values) =>
        values.Select((value, i) => (value, i)).ToDictionary(p => p.value, p => p.i + 1);

    private void WriteTags(TagsTransform tags, int input, string text, Span<float> destination)
    {
        destination[..tags.Values.Count].Clear();
        foreach (var tag in TagTexts.Read(text, tags.Separator))
        {
            if (_vocabularies[input]!.TryGetValue(tag, out var place))
                destination[place - 1] = 1;
        }
    }

    /// <summary>Returns a category's vocabulary index.</summary>
    private int IndexOf(int input, ColumnBatch column, int row) =>
        _vocabularies[input]!.GetValueOrDefault(
            CategoryText.Of(_plan.Inputs[input].Source, column, row) ?? ""
        );

    private void AddTarget(int head, TargetColumn target, int index, ColumnBatch column, int row)
    {
        switch (target)
        {
            case TargetColumn.Category category:
                var label = CategoryText.Of(_heads[head].Source, column, row) ?? "";
                if (!_classes[head].TryGetValue(label, out var number))
                    throw new InvalidInputException(
                        $"Column '{_heads[head].Column}' of {_dataset} has the label '{label}' in row {_place}, but the dataset's stored statistics do not list that label. Import the dataset again."
                    );
                category.Classes[index][0] = number;
                break;
            case TargetColumn.Binary binary:
                binary.Flags[index][0] = TableColumnWriter.IsTrue(_heads[head], column, row, _place)
                    ? 1
                    : 0;
                break;
            case TargetColumn.Number vectors when _heads[head].Shape.Count > 0:
                var cell = TensorColumns.CellOf(_heads[head].Source!, column, row)!;
                for (var i = 0; i < cell.Length; i++)
                    vectors.Values[index][i] = (float)cell[i];
                break;
            case TargetColumn.Number numbers:
                numbers.Values[index][0] = TableColumnWriter.RequiredNumber(
                    _heads[head],
                    column,
                    row,
                    _place
                );
                break;
        }
    }

    private InvalidInputException Mismatch(string what) =>
        new(
            $"The shards of {_dataset} contain {what}. The files do not match the manifest; import the dataset again."
        );
}

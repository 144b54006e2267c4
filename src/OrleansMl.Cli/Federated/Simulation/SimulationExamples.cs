using System.Globalization;
using System.Text.Json;
using OrleansMl.Cli.Datasets;
using OrleansMl.Cli.Serving;
using OrleansMl.Client;
using OrleansMl.Client.Federated.Training;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Federated.Simulation;
using DatasetReference = OrleansMl.Cli.Datasets.DatasetReference;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>All examples of a simulation, to be dealt out to its devices.</summary>
internal sealed class SimulationExamples
{
    private const int MostProbed = 200;

    private readonly float[] _inputs;
    private readonly string[] _targets;
    private readonly string[] _groups;
    private readonly float _largest;

    // What stands for 0 and 1 in a target of truth values.
    private readonly string[] _truth;

    private SimulationExamples(
        float[] inputs,
        string[] targets,
        string[] groups,
        string[]? truth = null
    )
    {
        (_inputs, _targets, _groups, _truth) = (inputs, targets, groups, truth ?? []);
        Width = inputs.Length / targets.Length;
        _largest = inputs.Max();
    }

    /// <summary>Examples.</summary>
    public int Count => _targets.Length;

    /// <summary>Values of an example.</summary>
    public int Width { get; }

    /// <summary>The position of each input column's values in an example; empty for IDX files.</summary>
    private List<(string Name, int Start, int Length)> Columns { get; init; } = [];

    /// <summary>Reads two IDX files.</summary>
    /// <exception cref="InvalidInputException">A file is damaged, or the two don't belong together.</exception>
    public static async Task<SimulationExamples> ReadFilesAsync(
        SimulationData data,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var images = await IdxFile.ReadAsync(Path.Combine(folder, data.Images!), cancellationToken);
        var classes = await IdxFile.ReadAsync(
            Path.Combine(folder, data.Classes!),
            cancellationToken
        );
        if (classes.ItemSize != 1 || classes.Count != images.Count || images.Count == 0)
            throw new InvalidInputException(
                $"'{data.Images}' contains {images.Count} images, but the labels in '{data.Classes}' have shape [{string.Join(',', classes.Shape)}]. There must be at least one image, and exactly one label per image."
            );
        var count = data.Most == 0 ? images.Count : Math.Min(data.Most, images.Count);
        var pixels = new float[count * images.ItemSize];
        var bytes = images.Items(0, count).Span;
        for (var i = 0; i < pixels.Length; i++)
            pixels[i] = bytes[i];
        return new SimulationExamples(
            pixels,
            [.. classes.Items(0, count).ToArray().Select(c => $"{c}")],
            []
        );
    }

    /// <summary>Reads a dataset of the cluster.</summary>
    /// <param name="client">Of the cluster.</param>
    /// <param name="data">The dataset and its columns.</param>
    /// <param name="group">The column by which rows stay together; null: none.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    /// <exception cref="InvalidInputException">A column is missing, or holds what isn't a number.</exception>
    public static async Task<SimulationExamples> ReadDatasetAsync(
        OrleansMlClient client,
        SimulationData data,
        string? group,
        CancellationToken cancellationToken
    )
    {
        var (inputs, targets, groups) = (new List<float>(), new List<string>(), new List<string>());
        var reference = DatasetReference.Parse(data.Dataset!);
        var dataset = await client.Datasets.GetVersionAsync(
            reference.Name,
            reference.Version,
            cancellationToken
        );
        var target = dataset.Schema.FirstOrDefault(column => column.Name == data.Target);
        var rows = DatasetRows
            .ReadAsync(
                client,
                new DatasetReference(dataset.Id.Name, dataset.Id.Version),
                data.Split,
                cancellationToken
            )
            .Take(data.Most == 0 ? int.MaxValue : data.Most);
        List<(string Name, int Start, int Length)> columns = [];
        await foreach (var row in rows)
        {
            foreach (var column in data.Inputs)
            {
                var start = inputs.Count;
                AddNumbers(inputs, DatasetRows.Value(row, column), column);
                if (targets.Count == 0)
                    columns.Add((column, start, inputs.Count - start));
            }
            var value = DatasetRows.Value(row, data.Target);
            // The model knows truth values by the words that the file had for them.
            targets.Add(
                value.ValueKind is JsonValueKind.True or JsonValueKind.False
                    ? CategoryText.Of(target, value.GetBoolean())
                    : Text(value)
            );
            if (group is not null)
                groups.Add(Text(DatasetRows.Value(row, group)));
        }
        return targets.Count > 0
            ? new SimulationExamples(
                [.. inputs],
                [.. targets],
                [.. groups],
                target?.Kind is ColumnKind.Boolean
                    ? [CategoryText.Of(target, false), CategoryText.Of(target, true)]
                    : null
            )
            {
                Columns = columns,
            }
            : throw new InvalidInputException(
                $"dataset {data.Dataset} has no rows in split {data.Split}."
            );
    }

    /// <summary>Returns the examples with their columns in the given order, or null if they have different columns.</summary>
    public SimulationExamples? Reorder(IReadOnlyList<string> names)
    {
        var own = Columns.Select(column => column.Name).ToList();
        if (own.SequenceEqual(names))
            return this;
        if (!own.Order(StringComparer.Ordinal).SequenceEqual(names.Order(StringComparer.Ordinal)))
            return null;

        int[] sources =
        [
            .. names
                .Select(name => Columns[own.IndexOf(name)])
                .SelectMany(column => Enumerable.Range(column.Start, column.Length)),
        ];
        var inputs = new float[_inputs.Length];
        for (var row = 0; row < Count; row++)
        {
            for (var i = 0; i < Width; i++)
                inputs[(row * Width) + i] = _inputs[(row * Width) + sources[i]];
        }
        return new SimulationExamples(inputs, _targets, _groups, _truth);
    }

    /// <summary>Deals them out.</summary>
    /// <param name="spec">How.</param>
    /// <param name="classes">The model's classes, in its order; empty: it learns a number.</param>
    /// <param name="attackers">Devices that may have wrong classes.</param>
    /// <exception cref="InvalidInputException">They can't be dealt so, or the model doesn't know a class.</exception>
    public ExampleSet[] Deal(
        SimulationSpec spec,
        IReadOnlyList<string> classes,
        IReadOnlySet<int> attackers
    )
    {
        var flips = spec.Attack.Kind == AttackKind.LabelFlip;
        if ((flips || spec.Attack.Backdoor is not null) && classes.Count == 0)
            throw new InvalidInputException(
                $"attack.type: {(flips ? "label_flip" : "backdoor")} requires a classification model, but this is a regression model."
            );
        var known = Known(classes);
        if (
            known.Length == 0
            && spec.Partition.Kind is PartitionKind.Shards or PartitionKind.Dirichlet
        )
            throw new InvalidInputException(
                $"partition.type: {spec.Partition.Kind.ToString().ToLowerInvariant()} requires a classification model, but this is a regression model."
            );

        var parts = Partition(spec, known);
        int[] wrong = flips ? [.. known.Select(c => classes.Count - 1 - c)] : known;
        return
        [
            .. parts.Select(
                (part, device) =>
                    attackers.Contains(device)
                        ? Take(part, wrong, spec.Attack.Backdoor, every: 2)
                        : Take(part, known)
            ),
        ];
    }

    /// <summary>Checks that there are enough examples or groups for the devices. The model's classes need not be known yet.</summary>
    /// <exception cref="InvalidInputException">There are too few.</exception>
    public void CheckPartition(SimulationSpec spec) => _ = Partition(spec, new int[Count]);

    /// <summary>Examples with a backdoor's trigger, all called what it opens for: how many of them a model takes for that says how far it is open.</summary>
    /// <param name="trigger">The backdoor's.</param>
    /// <param name="classes">The model's.</param>
    /// <exception cref="InvalidInputException">The model has no such class, or there is no example of another one.</exception>
    public ExampleSet Probe(BackdoorTrigger trigger, IReadOnlyList<string> classes)
    {
        if (trigger.Target >= classes.Count)
            throw new InvalidInputException(
                $"attack.target: expected a class from 0 to {classes.Count - 1}, got {trigger.Target}."
            );
        var known = Known(classes);
        int[] others =
        [
            .. Enumerable.Range(0, Count).Where(i => known[i] != trigger.Target).Take(MostProbed),
        ];
        return others.Length > 0
            ? Take(others, known, trigger, every: 1)
            : throw new InvalidInputException(
                $"attack.target: all examples already belong to class '{classes[trigger.Target]}'. Choose a different target class."
            );
    }

    private int[][] Partition(SimulationSpec spec, int[] classes) =>
        spec.Partition.Kind switch
        {
            PartitionKind.Shards => Partitions.Shards(
                classes,
                spec.Devices,
                spec.Partition.Pieces,
                spec.Seed
            ),
            PartitionKind.Dirichlet => Partitions.Dirichlet(
                classes,
                spec.Devices,
                spec.Partition.Concentration,
                spec.Seed
            ),
            PartitionKind.Column => Partitions.ByValue(_groups, spec.Devices),
            _ => Partitions.Even(Count, spec.Devices, spec.Seed),
        };

    private int[] Known(IReadOnlyList<string> classes) =>
        classes.Count == 0 ? [] : [.. _targets.Select(t => ClassOf(t, classes))];

    /// <summary>Some examples; with a trigger, every so many of them have it and the class that it opens for.</summary>
    private ExampleSet Take(
        int[] part,
        int[] classes,
        BackdoorTrigger? trigger = null,
        int every = 1
    )
    {
        var inputs = new float[part.Length * Width];
        int[] targets = classes.Length == 0 ? [] : [.. part.Select(example => classes[example])];
        for (var i = 0; i < part.Length; i++)
        {
            var example = inputs.AsSpan(i * Width, Width);
            _inputs.AsSpan(part[i] * Width, Width).CopyTo(example);
            if (trigger is null || i % every != 0)
                continue;
            trigger.Stamp(example, _largest);
            targets[i] = trigger.Target;
        }
        return classes.Length > 0
            ? new ExampleSet(inputs, Width, targets)
            : new ExampleSet(
                inputs,
                Width,
                part.Select(example => Number(_targets[example])).ToArray(),
                outputs: 1
            );
    }

    /// <summary>A class by its name; by its number where the files know no names.</summary>
    private int ClassOf(string target, IReadOnlyList<string> classes)
    {
        for (var i = 0; i < classes.Count; i++)
            if (classes[i] == target)
                return i;
        var number = Array.IndexOf(_truth, target);
        return
            (
                number >= 0
                || int.TryParse(target, NumberStyles.None, CultureInfo.InvariantCulture, out number)
            )
            && number < classes.Count
            ? number
            : throw new InvalidInputException(
                $"the examples contain the unknown class '{target}'. The model's classes are: {string.Join(", ", classes)}."
            );
    }

    private static void AddNumbers(List<float> into, JsonElement value, string column)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Number:
                into.Add(value.GetSingle());
                break;
            case JsonValueKind.True or JsonValueKind.False:
                into.Add(value.GetBoolean() ? 1 : 0);
                break;
            case JsonValueKind.Array:
                foreach (var item in value.EnumerateArray())
                    AddNumbers(into, item, column);
                break;
            default:
                throw new InvalidInputException(
                    $"data.inputs: column '{column}' contains {value.GetRawText()}; expected a number, an image or a vector."
                );
        }
    }

    private static string Text(JsonElement value) =>
        value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();

    private float Number(string text) =>
        Array.IndexOf(_truth, text) is >= 0 and var truth ? truth
        : float.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number
        : throw new InvalidInputException($"data.target: expected a number, got '{text}'.");
}

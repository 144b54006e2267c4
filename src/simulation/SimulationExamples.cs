using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Devices;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Simulation;

/// <summary>Distributes a simulation's examples among its devices, and poisons those of attackers.</summary>
internal sealed class SimulationExamples
{
    private const int MaxProbed = 200;

    private readonly SimulationSpec _spec;
    private readonly SimulationSource _source;
    private readonly SimulationModel _model;
    private readonly List<string> _classes;
    private readonly SimulationRow[] _rows;
    private float? _largest;

    /// <exception cref="InvalidInputException">The model does not know an example's class.</exception>
    public SimulationExamples(SimulationSpec spec, SimulationSource source, SimulationModel model)
    {
        _spec = spec;
        _source = source;
        _model = model;
        _classes = [.. model.Classes];
        _rows =
        [
            .. source.Rows.Select(row =>
                _classes.Count == 0 ? row : row with { Class = ClassOf(row) }
            ),
        ];
    }

    /// <summary>Checks that there are enough examples or groups for the devices. The model's classes need not be known yet.</summary>
    /// <exception cref="InvalidInputException">There are too few examples.</exception>
    public static void CheckPartition(SimulationSpec spec, SimulationSource source) =>
        _ = Partition(spec, source, new int[source.Rows.Count]);

    /// <summary>Returns each device's examples.</summary>
    /// <exception cref="InvalidInputException">The partition or the attack needs classes, and the model has none.</exception>
    public IEnumerable<SimulationRow[]> AssignToDevices(IReadOnlySet<int> attackers)
    {
        var flips = _spec.Attack.Kind == AttackKind.LabelFlip;
        if ((flips || _spec.Attack.Backdoor is not null) && _classes.Count == 0)
            throw new InvalidInputException(
                $"attack.type: {(flips ? "label_flip" : "backdoor")} requires a classification model, but this is a regression model."
            );
        if (
            _classes.Count == 0
            && _spec.Partition.Kind is PartitionKind.Shards or PartitionKind.Dirichlet
        )
            throw new InvalidInputException(
                $"partition.type: {_spec.Partition.Kind.ToString().ToLowerInvariant()} requires a classification model, but this is a regression model."
            );
        if (_spec.Attack.Backdoor?.Target >= _classes.Count)
            throw new InvalidInputException(
                $"attack.target: expected a class from 0 to {_classes.Count - 1}, got {_spec.Attack.Backdoor.Target}."
            );

        return Partition(_spec, _source, [.. _rows.Select(row => row.Class ?? 0)])
            .Select(
                (part, device) =>
                    part.Select(
                            (row, i) =>
                                attackers.Contains(device) ? Poison(_rows[row], i) : _rows[row]
                        )
                        .ToArray()
            );
    }

    /// <summary>Returns examples of other classes with the trigger and its class. A model's accuracy on them is the backdoor's success rate.</summary>
    /// <exception cref="InvalidInputException">There is no example of another class.</exception>
    public SimulationRow[] Probe(BackdoorTrigger trigger)
    {
        SimulationRow[] others =
        [
            .. _rows
                .Where(row => row.Class != trigger.Target)
                .Take(MaxProbed)
                .Select(row => Stamp(row, trigger)),
        ];
        return others.Length > 0
            ? others
            : throw new InvalidInputException(
                $"attack.target: all examples already belong to class '{_classes[trigger.Target]}'. Choose a different target class."
            );
    }

    private static int[][] Partition(SimulationSpec spec, SimulationSource source, int[] classes) =>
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
            PartitionKind.Column when source.IndexOf(spec.Partition.Column!) is var column =>
                Partitions.ByValue(
                    [.. source.Rows.Select(row => source.TextOf(row, column))],
                    spec.Devices
                ),
            _ => Partitions.Even(classes.Length, spec.Devices, spec.Seed),
        };

    private SimulationRow Poison(SimulationRow row, int position) =>
        _spec.Attack.Kind == AttackKind.LabelFlip
            ? row with
            {
                Class = _classes.Count - 1 - row.Class,
            }
        : _spec.Attack.Backdoor is { } trigger && position % 2 == 0 ? Stamp(row, trigger)
        : row;

    /// <summary>Puts the trigger into the example's last numbers, which may span several columns.</summary>
    private SimulationRow Stamp(SimulationRow row, BackdoorTrigger trigger)
    {
        _largest ??=
            _rows.Max(each =>
                _model.Order.Max(column => SimulationSource.NumbersOf(each.Values[column])?.Max())
            )
            ?? throw new InvalidInputException(
                "attack.type: backdoor requires an input with numbers or images, but this model reads only text."
            );

        object?[] values = [.. row.Values];
        var left = trigger.Values;
        foreach (var column in _model.Order.Reverse())
        {
            if (left <= 0 || SimulationSource.NumbersOf(values[column]) is not { } numbers)
                continue;

            (trigger with { Values = left }).Stamp(numbers, _largest.Value);
            left -= numbers.Length;
            values[column] = values[column] switch
            {
                DecodedImage image => new DecodedImage(
                    Array.ConvertAll(numbers, byte.CreateSaturating),
                    image.Width,
                    image.Height
                )
                {
                    IsResized = image.IsResized,
                },
                bool => true,
                long => (long)numbers[0],
                _ => numbers,
            };
        }
        return row with { Values = values, Class = trigger.Target };
    }

    /// <summary>Finds a class by its name, or by its position where the data has only numbers and the model only names.</summary>
    private int ClassOf(SimulationRow row)
    {
        var target = _source.TextOf(row, _source.Inputs);
        if (_classes.IndexOf(target) is >= 0 and var index)
            return index;
        if (row.Values[_source.Inputs] is bool flag && _classes.Count == 2)
            return _classes.IndexOf(flag ? "true" : "false") is >= 0 and var word
                ? word
                : Convert.ToInt32(flag);

        return
            ParseIndex(target) is { } number
            && number < _classes.Count
            && _classes.Exists(name => ParseIndex(name) is null)
            ? number
            : throw new InvalidInputException(
                $"the examples contain the unknown class '{target}'. The model's classes are: {string.Join(", ", _classes)}."
            );

        static int? ParseIndex(string text) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
                ? value
                : null;
    }
}

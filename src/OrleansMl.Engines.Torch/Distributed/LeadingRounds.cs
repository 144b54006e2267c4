using System.Buffers;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Core.Federated.Rounds.FixedPoint;
using OrleansMl.Core.Federated.Rounds.Strategies;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Engines.Torch.Distributed;

/// <summary>
/// The leader's side of a training on several slots: sums what all changed in a round, in whole numbers, so that the order in which they
/// came has no say, and goes on from the mean with some of the speed of earlier rounds.
/// </summary>
internal sealed class LeadingRounds
{
    /// <summary>The slot of checkpoints with the speed.</summary>
    public const string Slot = "rounds";

    private readonly ITrainingRounds _rounds;
    private readonly SharedWeights _weights;
    private readonly NetworkParameters _parameters;
    private readonly FedAvgMomentum _strategy;
    private readonly string _folder;
    private readonly double _mostExamples;
    private readonly int _bits;
    private readonly float[] _velocity;
    private readonly HashSet<int> _senders = [];
    private float[] _base = [];
    private int _round;

    public LeadingRounds(
        ITrainingRounds rounds,
        NetworkParameters parameters,
        WorkersConfig config,
        int mostExamples,
        string folder
    )
    {
        _mostExamples = mostExamples;
        _rounds = rounds;
        _parameters = parameters;
        _folder = folder;
        _weights = new SharedWeights(parameters, config);
        _velocity = new float[_weights.Layout.Elements];
        _strategy = new FedAvgMomentum(
            config.LearningRate,
            config.Momentum,
            mostExamples: 1,
            nesterov: true
        );
        _bits = FixedPointScale.Bits(1, FixedPointScale.UsualValue, WorkersConfig.Most);
    }

    /// <summary>The speed, an array a trained parameter.</summary>
    public IReadOnlyList<float[]> ReadVelocity() =>
        [.. Parts().Where(part => part.Trained).Select(part => _velocity[part.Range])];

    /// <summary>Overwrites the speed.</summary>
    public void WriteVelocity(IReadOnlyList<float[]> values)
    {
        foreach (var (part, array) in Parts().Where(part => part.Trained).Zip(values))
            array.CopyTo(_velocity, part.Range.Start.Value);
    }

    /// <summary>Slots whose changes were in the last round, this one included; null: none has ended.</summary>
    public int? Slots { get; private set; }

    /// <summary>Returns the places of the followers whose changes were not in the last round.</summary>
    /// <param name="workers">The number of workers, including the leader.</param>
    public IReadOnlyList<int> FindAbsent(int workers) =>
        // A change without a place may be that of any follower, so only the number of absent ones is certain.
        [
            .. Enumerable
                .Range(1, workers - 1)
                .Where(place => !_senders.Contains(place))
                .Take(workers - (Slots ?? workers)),
        ];

    /// <summary>Begins a round with the network as it is.</summary>
    public void Open(long step, long until)
    {
        _base = _weights.Read();
        var path = Path.Combine(_folder, $"round-{++_round}.safetensors");
        _weights.Save(path, _base);
        _rounds.Open(new RoundStart(_round, step, until, path));
    }

    /// <summary>Ends the round: the network then has what all have learnt.</summary>
    /// <param name="examples">That this slot learnt from.</param>
    /// <param name="stop">Ends the wait for the others.</param>
    public void Close(long examples, CancellationToken stop)
    {
        var own = _weights.Read();
        for (var i = 0; i < own.Length; i++)
            own[i] -= _base[i];
        using var sum = new FixedPointSum(own.Length);
        var (updates, total) = (0, 0L);
        Add(own, examples);
        _senders.Clear();
        foreach (var path in _rounds.Collect(_round, stop))
        {
            using var file = UpdateFile.Open(
                File.OpenHandle(path),
                _weights.Layout,
                _weights.Codec
            );
            file.Read(0, 0, own);
            if (file.Metadata.TryGetValue(SharedWeights.PlaceKey, out var sender))
                _senders.Add(int.Parse(sender, CultureInfo.InvariantCulture));
            Add(
                own,
                long.Parse(file.Metadata[SharedWeights.ExamplesKey], CultureInfo.InvariantCulture)
            );
        }
        Apply(sum, new RoundTotals(_round, updates, updates, total / _mostExamples, 0));
        _weights.Write(_base);
        Slots = updates;

        void Add(float[] change, long learnt)
        {
            if (
                Array.Exists(
                    change,
                    value => !float.IsFinite(value) || Math.Abs(value) > FixedPointScale.UsualValue
                )
            )
                throw new InvalidInputException(
                    $"Training has diverged: round {_round} changed a weight by more than {FixedPointScale.UsualValue}. Lower trainer.optimizer.learning_rate or workers.steps."
                );
            sum.Add(0, change, learnt / _mostExamples, _bits);
            updates++;
            total += learnt;
        }
    }

    private void Apply(FixedPointSum sum, RoundTotals totals)
    {
        const int Window = 65_536;
        var factor = _strategy.Factor(0, totals) / Math.ScaleB(1, _bits);
        var sums = ArrayPool<long>.Shared.Rent(Window);
        var numbers = ArrayPool<double>.Shared.Rent(2 * Window);
        foreach (var (range, trained) in Parts())
        {
            var (start, end) = (range.Start.Value, range.End.Value);
            for (var offset = start; offset < end; offset += Window)
            {
                var count = Math.Min(Window, end - offset);
                var mean = numbers.AsSpan(0, count);
                var velocity = numbers.AsSpan(Window, count);
                sum.Read(offset, sums.AsSpan(0, count));
                for (var i = 0; i < count; i++)
                {
                    mean[i] = sums[i] * factor;
                    velocity[i] = _velocity[offset + i];
                }
                var values = _base.AsSpan(offset, count);
                if (trained)
                    _strategy.Apply(
                        new StrategyWindow
                        {
                            Weights = values,
                            Delta = mean,
                            Slots = new StrategySlots(velocity, count),
                            Totals = totals,
                        }
                    );
                else
                    // Running statistics are no direction that one could go on in: a variance would end below 0.
                    for (var i = 0; i < count; i++)
                        values[i] += (float)mean[i];
                for (var i = 0; i < count; i++)
                    _velocity[offset + i] = (float)velocity[i];
            }
        }
        ArrayPool<long>.Shared.Return(sums);
        ArrayPool<double>.Shared.Return(numbers);
    }

    private IEnumerable<(Range Range, bool Trained)> Parts()
    {
        var place = 0;
        foreach (var parameter in _parameters.All)
        {
            var end = place + (int)parameter.Spec.Elements;
            yield return (place..end, parameter.Spec.Trained);
            place = end;
        }
    }
}

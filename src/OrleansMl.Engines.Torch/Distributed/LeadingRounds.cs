using System.Buffers;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Engines.Torch.Distributed;

/// <summary>The leader in distributed training. Sums each round's updates in integers, so that arrival order has no effect, and applies their mean with momentum.</summary>
internal sealed class LeadingRounds
{
    /// <summary>The checkpoint slot that holds the outer velocity.</summary>
    public const string Slot = "rounds";

    private readonly ITrainingRounds _rounds;
    private readonly ExchangedWeights _weights;
    private readonly NetworkParameters _parameters;
    private readonly FedAvgMomentum _strategy;
    private readonly string _folder;
    private readonly double _maxExamples;
    private readonly int _bits;
    private readonly float[] _velocity;
    private readonly HashSet<int> _senders = [];
    private float[] _base = [];
    private int _round;

    public LeadingRounds(
        ITrainingRounds rounds,
        NetworkParameters parameters,
        WorkersConfig config,
        int maxExamples,
        string folder
    )
    {
        _maxExamples = maxExamples;
        _rounds = rounds;
        _parameters = parameters;
        _folder = folder;
        _weights = new ExchangedWeights(parameters, config);
        _velocity = new float[_weights.Layout.Elements];
        _strategy = new FedAvgMomentum(
            config.LearningRate,
            config.Momentum,
            maxExamples: 1,
            nesterov: true
        );
        _bits = FixedPointScale.Bits(1, FixedPointScale.UsualValue, WorkersConfig.MaxSlots);
    }

    /// <summary>Returns the outer velocity, one array per trainable parameter.</summary>
    public IReadOnlyList<float[]> ReadVelocity() =>
        [.. Parts().Where(part => part.Trained).Select(part => _velocity[part.Range])];

    public void WriteVelocity(IReadOnlyList<float[]> values)
    {
        foreach (var (part, array) in Parts().Where(part => part.Trained).Zip(values))
            array.CopyTo(_velocity, part.Range.Start.Value);
    }

    /// <summary>The number of slots, including this one, that contributed to the last round; null before the first has ended.</summary>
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

    /// <summary>Opens a round from the current weights.</summary>
    public void Open(long step, long until)
    {
        _base = _weights.Read();
        var path = Path.Combine(_folder, $"round-{++_round}.safetensors");
        _weights.Save(path, _base);
        _rounds.Open(new RoundStart(_round, step, until, path));
    }

    /// <summary>Closes the round and applies the aggregated update to the network.</summary>
    /// <param name="examples">The number of examples that this slot trained on.</param>
    public void Close(long examples, CancellationToken stop)
    {
        var own = _weights.Read();
        for (var i = 0; i < own.Length; i++)
            own[i] -= _base[i];
        using var sum = new FixedPointSum(own.Length);
        var updates = 0;
        var total = 0L;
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
            _senders.Add(
                int.Parse(file.Metadata[ExchangedWeights.PlaceKey], CultureInfo.InvariantCulture)
            );
            Add(
                own,
                long.Parse(
                    file.Metadata[ExchangedWeights.ExamplesKey],
                    CultureInfo.InvariantCulture
                )
            );
        }
        Apply(sum, new RoundTotals(_round, updates, updates, total / _maxExamples, 0));
        _weights.Write(_base);
        Slots = updates;

        void Add(float[] change, long rowsTrained)
        {
            if (
                Array.Exists(change, value =>
                    !float.IsFinite(value) || Math.Abs(value) > FixedPointScale.UsualValue
                )
            )
                throw new InvalidInputException(
                    $"Training has diverged: round {_round} changed a weight by more than {FixedPointScale.UsualValue}. Lower trainer.optimizer.learning_rate or workers.steps."
                );
            sum.Add(0, change, rowsTrained / _maxExamples, _bits);
            updates++;
            total += rowsTrained;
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
            var start = range.Start.Value;
            var end = range.End.Value;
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
                    // Running statistics get no momentum, which could make a variance negative.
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

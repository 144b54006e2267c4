using System.Globalization;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Distributed;

/// <summary>A follower in distributed training. Starts each round from the leader's weights and sends its local update.</summary>
internal sealed class FollowedRounds(
    ITrainingRounds rounds,
    NetworkParameters parameters,
    WorkersConfig config,
    int place,
    string folder
)
{
    private readonly ExchangedWeights _weights = new(parameters, config);

    /// <summary>Participates in rounds until training ends.</summary>
    /// <param name="learn">Runs a round's steps and returns the number of examples trained on.</param>
    public void Run(Func<RoundStart, long> learn, CancellationToken stop)
    {
        // Error feedback: each update's quantization error is carried into the next.
        var residual = new float[_weights.Layout.Elements];
        for (var after = 0; rounds.Next(after, stop) is { } round; after = round.Round)
        {
            var begin = _weights.Load(round.Path);
            _weights.Write(begin);
            var examples = learn(round);
            var change = _weights.Read();
            for (var i = 0; i < change.Length; i++)
                change[i] -= begin[i];
            var path = Path.Combine(folder, $"change-{round.Round}.safetensors");
            Save(
                _weights.Layout,
                _weights.Codec,
                change,
                residual,
                examples,
                place,
                round.Round,
                path
            );
            rounds.Send(round.Round, path);
        }
    }

    /// <summary>Writes an update in its wire encoding.</summary>
    public static void Save(
        UpdateLayout layout,
        IUpdateCodec codec,
        float[] change,
        float[] residual,
        long examples,
        int place,
        int round,
        string path
    )
    {
        var builder = new SafetensorsBuilder();
        var random = SplitMix64.For(place, RandomPurpose.Rounding, round);
        codec.Encode(layout, change, residual, ref random, builder);
        var about = ExchangedWeights.Unique();
        about[ExchangedWeights.ExamplesKey] = examples.ToString(CultureInfo.InvariantCulture);
        about[ExchangedWeights.PlaceKey] = place.ToString(CultureInfo.InvariantCulture);
        ExchangedWeights.Write(path, builder.Build(about));
    }
}

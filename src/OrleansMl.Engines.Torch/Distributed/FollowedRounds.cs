using System.Globalization;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Distributed;

/// <summary>The side of a slot that doesn't lead: begins each round with the leader's weights, and sends what its own steps changed.</summary>
internal sealed class FollowedRounds(
    ITrainingRounds rounds,
    NetworkParameters parameters,
    WorkersConfig config,
    int place,
    string folder
)
{
    private readonly SharedWeights _weights = new(parameters, config);

    /// <summary>Takes part until the training is over.</summary>
    /// <param name="learn">Takes the round's steps; gives the examples that were learnt from.</param>
    /// <param name="stop">Ends the wait for a round.</param>
    public void Run(Func<RoundStart, long> learn, CancellationToken stop)
    {
        // What one change rounds off goes into the next.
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

    /// <summary>Writes a change as it is sent.</summary>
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
        var about = SharedWeights.Unique();
        about[SharedWeights.ExamplesKey] = examples.ToString(CultureInfo.InvariantCulture);
        about[SharedWeights.PlaceKey] = place.ToString(CultureInfo.InvariantCulture);
        SharedWeights.Write(path, builder.Build(about));
    }
}

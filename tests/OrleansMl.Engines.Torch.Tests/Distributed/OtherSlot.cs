using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Distributed;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Distributed;

/// <summary>Simulates another slot's update with small seeded weight changes.</summary>
internal static class OtherSlot
{
    public static string Write(string weights, int part, int round)
    {
        var file = SafetensorsFile.Read(weights);
        var layout = UpdateLayout.Of([
            .. file.Tensors.Select(t => new ParameterSpec(t.Name, t.Shape, Trained: true)),
        ]);
        var random = SplitMix64.For(part, RandomPurpose.Order, round);
        var change = new float[layout.Elements];
        for (var i = 0; i < change.Length; i++)
            change[i] = (float)((random.NextDouble() - 0.5) / 100);
        var path = $"{weights}.{part}";
        FollowedRounds.Save(
            layout,
            ExchangedWeights.CodecOf(new WorkersConfig { Count = 3 }),
            change,
            new float[change.Length],
            examples: 60 + part,
            part,
            round,
            path
        );
        return path;
    }
}

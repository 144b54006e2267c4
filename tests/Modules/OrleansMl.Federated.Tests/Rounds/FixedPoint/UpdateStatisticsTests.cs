using CsCheck;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds.FixedPoint;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds.FixedPoint;

public sealed class UpdateStatisticsTests
{
    [Fact]
    public void Vectorized_statistics_match_scalar_code_bit_for_bit() =>
        Gen.Float[-1e6f, 1e6f]
            .Array[0, 500]
            .Seeded()
            .Sample(values =>
            {
                var figures = UpdateStatistics.Of(values);
                Assert.Equal(UpdateStatistics.OfWindowScalar(values), figures);
                Assert.True(figures.Finite);
                Assert.Equal(values.Select(Math.Abs).DefaultIfEmpty(0).Max(), figures.Largest);
                var squares = values.Sum(v => (double)v * v);
                Assert.Equal(Math.Sqrt(squares), figures.Norm, 1e-9 * Math.Sqrt(squares) + 1e-12);
            });

    [Theory]
    [InlineData(float.NaN)]
    [InlineData(float.PositiveInfinity)]
    [InlineData(float.NegativeInfinity)]
    public void One_value_that_is_not_finite_is_found_wherever_it_is(float value)
    {
        for (var place = 0; place < 21; place++)
        {
            var values = new float[21];
            values[place] = value;
            Assert.False(UpdateStatistics.Of(values).Finite);
        }
    }

    [Fact]
    public void An_update_measures_the_same_from_memory_from_a_file_and_in_another_order_of_tensors()
    {
        var layout = UpdateLayout.Of([
            new ParameterSpec("b", [RoundWindow.Elements + 3], true),
            new ParameterSpec("a", [7, 11], true),
        ]);
        var random = new Random(1);
        var delta = new float[layout.Elements];
        foreach (ref var value in delta.AsSpan())
            value = random.NextSingle() - 0.5f;
        var builder = new SafetensorsBuilder();
        var draws = new SplitMix64(0);
        Float32Codec.Instance.Encode(layout, delta, [], ref draws, builder);
        var file = builder.Build();
        var path = Path.GetTempFileName();
        try
        {
            file.Write(path);
            using var memory = UpdateFile.Open(
                File.ReadAllBytes(path),
                layout,
                Float32Codec.Instance
            );
            using var disk = UpdateFile.Open(File.OpenHandle(path), layout, Float32Codec.Instance);
            new SafetensorsFile([.. file.Tensors.Reverse()]).Write(path);
            using var sorted = UpdateFile.Open(
                File.ReadAllBytes(path),
                layout,
                Float32Codec.Instance
            );
            Assert.True(memory.TryGetFloats(0, out var floats));
            Assert.Equal(delta, floats.ToArray());
            Assert.False(disk.TryGetFloats(0, out _));
            Assert.False(sorted.TryGetFloats(0, out _));
            var expected = UpdateStatistics.Of(delta);
            Assert.Equal(expected, UpdateStatistics.Of(memory, 0));
            Assert.Equal(expected, UpdateStatistics.Of(disk, 0));
            Assert.Equal(expected, UpdateStatistics.Of(sorted, 0));
        }
        finally
        {
            File.Delete(path);
        }
    }
}

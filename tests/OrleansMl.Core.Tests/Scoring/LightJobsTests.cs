using OrleansMl.Contracts.Models;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Core.Tests.Scoring;

public sealed class LightJobsTests
{
    [Theory]
    [InlineData(LightJobs.MinRows, 8_192)]
    [InlineData(250_000, 16_384)]
    [InlineData(1_000_000, 65_536)]
    [InlineData(long.MaxValue, 65_536)]
    public void Chunks_grow_with_the_job_up_to_a_limit(long rows, int expected) =>
        Assert.Equal(expected, LightJobs.ChunkRowsOf(rows));

    [Fact]
    public void Only_trained_numbers_and_categories_are_light_inputs()
    {
        var number = new TensorSignature
        {
            Name = "x",
            Datatype = "FP32",
            Shape = [-1],
        };
        var text = number with { Datatype = "BYTES", Normalized = true };

        Assert.True(IsLight(text with { Values = ["red"] }));
        Assert.False(IsLight(text));
        Assert.False(IsLight(number with { Shape = [-1, 28, 28] }));
        Assert.False(IsLight(number with { Dimensions = ["rows"] }));

        bool IsLight(TensorSignature input) =>
            LightJobs.HasLightInputs(new ModelSignature { Inputs = [number, input], Outputs = [] });
    }
}

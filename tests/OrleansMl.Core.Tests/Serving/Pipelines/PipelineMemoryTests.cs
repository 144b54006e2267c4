using System.Buffers;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using static OrleansMl.Core.Tests.Serving.Pipelines.PipelineWorld;

namespace OrleansMl.Core.Tests.Serving.Pipelines;

/// <summary>Requests use pooled memory, which the caller returns after the response.</summary>
public sealed class PipelineMemoryTests
{
    // Sizes of their own: no other test rents such arrays on this thread meanwhile.
    private const int Bytes = 1 << 22;

    [Fact]
    public async Task An_input_that_is_also_an_output_keeps_its_memory_until_the_response_is_released()
    {
        var world = new PipelineWorld();
        world.AddModel("net", 2, 2, row => row);
        await world.SaveAsync(
            "{steps: [{name: a, model: net}], outputs: {p: a.p, same: inputs.x}}"
        );
        var memory = new TensorMemory();
        var buffer = memory.Rent(Bytes);
        var input = Rows(
            "x",
            [
                [1, 2],
            ]
        );
        input.Data.CopyTo(buffer);

        var response = await world.Models.PredictAsync(
            new InferenceCall("pipe", ""),
            new InferenceRequest
            {
                Inputs = [input with { Data = buffer.AsMemory(0, input.Data.Length) }],
                Memory = memory,
            },
            Cancel
        );
        memory.Release();

        Assert.Equal([1f, 2], Floats(response.Outputs[1])[0]);
        // The pool would give the next on this thread what was returned last.
        Assert.NotSame(buffer, ArrayPool<byte>.Shared.Rent(Bytes));
        response.Release();
        Assert.Same(buffer, ArrayPool<byte>.Shared.Rent(Bytes));
        // An inner model's shadow needs this owner to retain the memory.
        Assert.Same(memory, world.Memory);
    }
}

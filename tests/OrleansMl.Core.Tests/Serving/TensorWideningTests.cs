using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Tests.Serving;

public sealed class TensorWideningTests
{
    [Fact]
    public void Numbers_are_widened_to_the_models_datatype_if_that_is_lossless()
    {
        Assert.Equal([0.5, -3], Check<float, double>("FP32", "FP64", 0.5f, -3));
        Assert.Equal([-7L, int.MaxValue], Check<int, long>("INT32", "INT64", -7, int.MaxValue));
        Assert.Equal([200f], Check<byte, float>("UINT8", "FP32", 200));
        Assert.Equal([0.25f], Check<Half, float>("FP16", "FP32", (Half)0.25));
        Assert.Equal([4_000_000_000d], Check<uint, double>("UINT32", "FP64", 4_000_000_000));
    }

    [Theory]
    [InlineData("FP64", "FP32")]
    [InlineData("INT64", "FP64")]
    [InlineData("INT64", "INT32")]
    [InlineData("INT32", "UINT64")]
    [InlineData("FP32", "INT64")]
    [InlineData("FP32", "BOOL")]
    public void A_lossy_conversion_is_rejected_with_the_datatype_to_send(string sent, string taken)
    {
        var error = Assert.Throws<InvalidInputException>(() => Check(sent, taken, new byte[8]));

        Assert.Contains(
            $"expected datatype {taken}, got {sent}; send {taken}",
            error.Message,
            StringComparison.Ordinal
        );
    }

    private static TTo[] Check<TFrom, TTo>(string sent, string taken, params TFrom[] values)
        where TFrom : struct
        where TTo : struct =>
        MemoryMarshal
            .Cast<byte, TTo>(
                Check(sent, taken, MemoryMarshal.AsBytes(values.AsSpan()).ToArray()).Data.Span
            )
            .ToArray();

    private static InferenceTensor Check(string sent, string taken, byte[] data) =>
        TensorValidation
            .Check(
                new ModelVersionId("m", 1),
                new ModelSignature
                {
                    Inputs =
                    [
                        new TensorSignature
                        {
                            Name = "x",
                            Datatype = taken,
                            Shape = [-1],
                        },
                    ],
                    Outputs = [],
                },
                new InferenceRequest
                {
                    Inputs =
                    [
                        new InferenceTensor
                        {
                            Name = "x",
                            Datatype = sent,
                            Shape = [data.Length / TensorDatatypes.SizeOf(sent)!.Value],
                            Data = data,
                        },
                    ],
                }
            )
            .Single();

    [Fact]
    public void A_version_with_wider_input_types_accepts_callers_of_an_older_version()
    {
        var signature = new ModelSignature
        {
            Inputs = [Input("x", "FP64"), Input("flag", "FP32")],
            Outputs = [],
        };
        var request = new InferenceRequest
        {
            Inputs =
            [
                Tensor("x", "FP32", MemoryMarshal.AsBytes<float>([1.5f, -2]).ToArray()),
                Tensor("flag", "BOOL", [1, 0]),
            ],
        };

        var inputs = TensorValidation.Check(new ModelVersionId("m", 2), signature, request);

        Assert.Equal([1.5, -2], MemoryMarshal.Cast<byte, double>(inputs[0].Data.Span).ToArray());
        Assert.Equal([1f, 0], MemoryMarshal.Cast<byte, float>(inputs[1].Data.Span).ToArray());
        Assert.Equal(["FP64", "FP32"], inputs.Select(input => input.Datatype));
    }

    private static TensorSignature Input(string name, string datatype) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [-1, 1],
        };

    private static InferenceTensor Tensor(string name, string datatype, byte[] data) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [2, 1],
            Data = data,
        };
}

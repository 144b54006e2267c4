using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Tests.Outcomes;

public sealed class ServedRowsTests
{
    private static readonly InferenceTensor[] Inputs =
    [
        Tensor("city", "BYTES", TensorValues.OfTexts("imputed", "Kö\"ln", "").ToArray()),
        Tensor("weight", "FP32", Bytes(0.1f, float.NaN, float.PositiveInfinity)),
        Tensor("count", "INT64", Bytes(long.MinValue, (1L << 60) + 1, 7)),
        Tensor("member", "BOOL", [1, 0, 1]),
        Tensor("seen", "INT64", Bytes(86_400_000_000, long.MinValue, 1_000_000)),
        Tensor("place", "FP64", Bytes(1, double.NaN, 2.5, 3, 4, 5), width: 2),
    ];

    private static readonly ModelSignature Signature = new()
    {
        Inputs =
        [
            .. Inputs
                .Reverse()
                .Select(tensor => new TensorSignature
                {
                    Name = tensor.Name,
                    Datatype = tensor.Datatype,
                    Shape = [-1, tensor.Shape[1]],
                    Kind = tensor.Name switch
                    {
                        "seen" => ColumnKind.Date,
                        "place" => ColumnKind.Vector,
                        _ => null,
                    },
                }),
        ],
        Outputs = [],
    };

    [Fact]
    public void Each_row_has_its_values_as_they_were_sent_without_the_missing_and_imputed_ones()
    {
        var call = new InferenceCall("m", "")
        {
            Kept = [new("order", ["a", null, "c"])],
            Imputed = [new(0, "city", "imputed")],
        };

        Assert.Equal(
            [
                (
                    """{"order":"a","place":[1,null],"seen":"1970-01-02","member":true,"weight":0.1}""",
                    "a"
                ),
                (
                    """{"place":[2.5,3],"member":false,"count":1152921504606846977,"city":"Kö\"ln"}""",
                    null
                ),
                (
                    """{"order":"c","place":[4,5],"seen":"1970-01-01 00:00:01","member":true,"count":7}""",
                    "c"
                ),
            ],
            ServedRows.Write(Signature, Inputs, call, "order", rows: 3)
        );
    }

    [Fact]
    public void An_input_can_be_the_key() =>
        Assert.Equal(
            [null, "1152921504606846977", "7"],
            ServedRows
                .Write(Signature, Inputs, new("m", ""), "count", rows: 3)
                .Select(row => row.Key)
        );

    private static byte[] Bytes<T>(params T[] values)
        where T : struct => MemoryMarshal.AsBytes(values.AsSpan()).ToArray();

    private static InferenceTensor Tensor(
        string name,
        string datatype,
        byte[] data,
        int width = 1
    ) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [3, width],
            Data = data,
        };
}

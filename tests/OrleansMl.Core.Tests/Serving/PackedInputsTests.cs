using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Tests.Serving;

public sealed class PackedInputsTests
{
    [Fact]
    public void An_optional_input_that_was_sent_with_named_columns_is_kept()
    {
        var signature = new ModelSignature
        {
            Inputs =
            [
                new()
                {
                    Name = "X",
                    Datatype = "UINT8",
                    Shape = [-1, 2],
                    Columns = ["age", "income"],
                },
                new()
                {
                    Name = "offset",
                    Datatype = "UINT8",
                    Shape = [-1, 1],
                    Optional = true,
                },
            ],
            Outputs = [],
            Task = "regression",
            ClassLabels = [],
        };

        var packed = PackedInputs.Pack(
            signature,
            [Column("age", 3), Column("income", 5), Column("offset", 7)]
        );

        Assert.Equal(["X", "offset"], packed.Select(tensor => tensor.Name));
        Assert.Equal([3, 5, 7], packed.SelectMany(tensor => tensor.Data.ToArray()));
    }

    private static InferenceTensor Column(string name, byte value) =>
        new()
        {
            Name = name,
            Datatype = "UINT8",
            Shape = [1, 1],
            Data = new[] { value },
        };
}

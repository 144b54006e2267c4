using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class IntegerListInputTests
{
    [Fact]
    public void A_model_gets_no_ID_that_a_vector_may_have_rounded()
    {
        var input = new TensorSignature
        {
            Name = "ids",
            Datatype = "INT64",
            Shape = [-1, 1],
        };
        var column = new DatasetColumn
        {
            Name = "ids",
            Kind = ColumnKind.Vector,
            Shape = [1],
        };
        var inputs = DatasetInputs.Of(
            new ModelSignature { Inputs = [input], Outputs = [] },
            [column]
        );
        ColumnBatch[] rows = [new() { Vectors = [(1 << 24) - 1, (1 << 24) + 1] }];

        var exact = inputs.ToTensors(rows, [0])[0];
        var error = Assert.Throws<InvalidInputException>(() => inputs.ToTensors(rows, [1]));

        Assert.Equal((1 << 24) - 1, BitConverter.ToInt64(exact.Data.Span));
        Assert.Contains("stored as 32-bit floats", error.Message, StringComparison.Ordinal);
    }
}

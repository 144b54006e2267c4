using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Serving.Pipelines.Operations;

/// <summary>The row-wise computation of a step that has no model.</summary>
/// <param name="Outputs">The output names and types.</param>
/// <param name="Run">Takes the inputs and the row count and returns one tensor per output.</param>
internal sealed record RowOperation(
    IReadOnlyList<(string Name, PipelineValueType Type)> Outputs,
    Func<IReadOnlyList<InferenceTensor>, int, IReadOnlyList<InferenceTensor>> Run
)
{
    /// <summary>The default output name.</summary>
    public const string Output = "output";

    public static RowOperation One(
        PipelineValueType type,
        Func<IReadOnlyList<InferenceTensor>, int, (IReadOnlyList<long> Inner, byte[] Data)> run
    ) => new([(Output, type)], (inputs, rows) =>
        {
            var (inner, data) = run(inputs, rows);
            return [Tensor(Output, type.Datatype, rows, inner, data)];
        });

    public static InferenceTensor Tensor(
        string name,
        string datatype,
        int rows,
        IReadOnlyList<long> inner,
        byte[] data
    ) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [rows, .. inner],
            Data = data,
        };
}

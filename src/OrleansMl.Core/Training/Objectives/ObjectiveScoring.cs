using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>A graph that ONNX Runtime computes an objective's statistics with. It takes the targets, and a task's tokens already encoded.</summary>
/// <param name="Model">The graph, with the weights of its source.</param>
/// <param name="Signature">Its inputs and its only output.</param>
public sealed record ObjectiveScoring(OnnxModel Model, ModelSignature Signature)
{
    /// <summary>Assembles the graph.</summary>
    /// <exception cref="InvalidDataException">The graph is malformed.</exception>
    public static ObjectiveScoring Of(TrainableGraph source, GraphPlan plan)
    {
        var (model, readouts) = GraphAssembly.ForServing(source, plan);
        model.Graph.KeepOnly(readouts);
        model.Graph.Output.Clear();
        model.Graph.Output.Add(
            new ValueInfoProto
            {
                Name = readouts[0],
                Type = new()
                {
                    TensorType = new()
                    {
                        ElemType = (int)TensorProto.Types.DataType.Float,
                        Shape = new()
                        {
                            Dim =
                            {
                                new TensorShapeProto.Types.Dimension(),
                                new TensorShapeProto.Types.Dimension(),
                            },
                        },
                    },
                },
            }
        );
        PreprocessedInputs.UpdateMetadata(
            model,
            plan with
            {
                Inputs = [.. plan.Inputs.Where(input => !input.IsEncoded())],
                Objective = null,
            }
        );

        return new(
            model,
            new ModelSignature
            {
                Inputs =
                [
                    .. plan.Inputs.SelectMany(input =>
                        input.IsEncoded() ? input.Preprocessing!.Tensors() : [input.Tensor]
                    ),
                ],
                Outputs =
                [
                    new TensorSignature
                    {
                        Name = readouts[0],
                        Datatype = "FP32",
                        Shape = [-1, -1],
                    },
                ],
                RowByRow = plan.IsRowByRow,
            }
        );
    }

    /// <summary>Returns the tensors of encoded examples, padded to the longest unless the graph fixes their length.</summary>
    public static IEnumerable<InferenceTensor> Pad(
        GraphPreprocessing input,
        IReadOnlyList<EncodedTokens> examples
    )
    {
        return input
            .Tensors()
            .Select(tensor =>
            {
                var length = input.HasVariableLength()
                    ? Math.Max(
                        1,
                        examples.Max(example =>
                            (tensor == input.Labels ? example.Labels : example.Ids).Count
                        )
                    )
                    : (int)input.Values.Shape[1];
                var size = TensorDatatypes.SizeOf(tensor.Datatype)!.Value;
                var data = new byte[examples.Count * length * size];
                for (var i = 0; i < examples.Count * length; i++)
                {
                    var value = ValueAt(tensor, examples[i / length], i % length);
                    TensorValues.Write(tensor.Datatype, data.AsSpan(i * size, size), value, value);
                }

                return new InferenceTensor
                {
                    Name = tensor.Name,
                    Datatype = tensor.Datatype,
                    Shape = [examples.Count, length],
                    Data = data,
                };
            });

        int ValueAt(TensorSignature tensor, EncodedTokens example, int position)
        {
            var isToken = position < example.Ids.Count;
            if (tensor == input.Values)
                return isToken ? example.Ids[position] : input.PadId!.Value;
            if (tensor == input.Labels)
                return position < example.Labels.Count
                    ? example.Labels[position]
                    : TokenEncoding.IgnoredLabel;

            return !isToken ? 0
                : tensor == input.Mask ? 1
                : example.TypeIds[position];
        }
    }
}

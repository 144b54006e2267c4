using System.Globalization;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Explanations.Trees;

/// <summary>Converts a request row to the trees' feature vector.</summary>
public static class TreeRow
{
    /// <summary>Concatenates the inputs' features. An absent input becomes missing values.</summary>
    /// <param name="row">One row of each input.</param>
    public static float[] Of(ModelPlan plan, IReadOnlyList<InferenceTensor> row)
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(row);
        var features = new float[plan.Inputs.Sum(input => input.Width)];
        var begin = 0;
        foreach (var input in plan.Inputs)
        {
            Write(
                input.Transform,
                row.FirstOrDefault(tensor => tensor.Name == input.Name),
                features.AsSpan(begin, input.Width)
            );
            begin += input.Width;
        }
        return features;
    }

    /// <summary>Returns the raw value of a numeric input; NaN if it is absent.</summary>
    internal static double NumberOf(string input, IReadOnlyList<InferenceTensor> row) =>
        Number(row.FirstOrDefault(tensor => tensor.Name == input), 0);

    private static void Write(InputTransform transform, InferenceTensor? tensor, Span<float> to)
    {
        switch (transform)
        {
            case NumberTransform { Datatype: "INT64" } number:
                to[0] = Integer(tensor) is { } whole
                    ? number.Apply(whole)
                    : number.Apply(double.NaN);
                break;
            case NumberTransform number:
                to[0] = number.Apply(Number(tensor, 0));
                break;
            case BinaryTransform binary:
                to[0] =
                    Number(tensor, 0) is var flag && double.IsNaN(flag)
                        ? binary.Fill
                            ? 1
                            : 0
                        : (float)flag;
                break;
            case DateTransform date:
                date.Write(Integer(tensor) ?? long.MinValue, to);
                break;
            case CategoryTransform category:
                var value = category.FromInteger
                    ? Integer(tensor)?.ToString(CultureInfo.InvariantCulture)
                    : Text(tensor);
                category.WriteForTrees(1 + PlaceOf(category.Values, value ?? ""), to);
                break;
            case TextTransform text:
                text.Write(Text(tensor), to);
                break;
            case TagsTransform tags:
                to.Clear();
                foreach (var tag in TagTexts.Read(Text(tensor) ?? "", tags.Separator))
                {
                    if (PlaceOf(tags.Values, tag) is >= 0 and var place)
                        to[place] = 1;
                }
                break;
            case VectorTransform vector:
                for (var i = 0; i < vector.Length; i++)
                    to[i] = ((float)Number(tensor, i) - vector.Shift[i]) / vector.Scale[i];
                break;
            default:
                throw new NotSupportedException(
                    $"Tree models do not support the transform {transform.GetType().Name}."
                );
        }
    }

    /// <summary>Returns a value's index, or -1 if it is absent.</summary>
    private static int PlaceOf(IReadOnlyList<string> values, string value) =>
        Vocabulary.Of(values).IndexOf(value) is >= 0 and var index && values[index] == value
            ? index
            : -1;

    private static double Number(InferenceTensor? tensor, int index) =>
        tensor is null
            ? double.NaN
            : TensorElement.Number(tensor.Datatype, tensor.Data.Span, index);

    private static long? Integer(InferenceTensor? tensor) =>
        tensor is null ? null : TensorElement.Integer(tensor.Datatype, tensor.Data.Span, 0);

    private static string? Text(InferenceTensor? tensor)
    {
        var offset = 0;
        return tensor is null
            ? null
            : TensorElement.Category(tensor.Datatype, tensor.Data.Span, 0, ref offset);
    }
}

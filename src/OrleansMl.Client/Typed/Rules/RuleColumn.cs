using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Client.Typed.Rules;

/// <summary>How one version takes the rule's predictions: as its input if it stands for the rule, and otherwise as a column that is only stored.</summary>
internal sealed class RuleColumn(ModelDescription model)
{
    private const string Name = RetrainingPolicy.RuleColumn;

    private readonly TensorSignature? _input = model.Signature?.Inputs.FirstOrDefault(input =>
        input.Name == Name
    );

    /// <summary>Whether the version stands for the rule.</summary>
    public bool IsServed => _input is not null;

    /// <summary>Whether continuous training stores the column.</summary>
    public bool IsKept { get; } = model.Signature?.KeptColumns?.Contains(Name) is true;

    /// <summary>Returns the description with only the inputs that the row's properties fill.</summary>
    public ModelDescription Remove() =>
        _input is null
            ? model
            : model with
            {
                Signature = model.Signature! with
                {
                    Inputs = [.. model.Signature.Inputs.Where(input => input != _input)],
                },
            };

    /// <summary>Adds the tensor. If the version stands for the rule, the rule's error is thrown.</summary>
    public IReadOnlyList<InferenceTensor> AddTo<TLabel>(
        IReadOnlyList<InferenceTensor> inputs,
        RuleValue<TLabel>[] values
    )
    {
        for (var row = 0; IsServed && row < values.Length; row++)
            values[row].Error?.Throw();

        long[] shape = [values.Length, 1];
        return _input?.Datatype switch
        {
            null when !IsKept => inputs,
            "BOOL" =>
            [
                .. inputs,
                TensorData.Boolean(
                    Name,
                    Array.ConvertAll(values, each => each.Value is true),
                    shape
                ),
            ],
            "FP64" =>
            [
                .. inputs,
                TensorData.Float64(
                    Name,
                    Array.ConvertAll(values, each => Cells.ToNumber(each.Value!)),
                    shape
                ),
            ],
            _ =>
            [
                .. inputs,
                TensorData.Text(Name, Array.ConvertAll(values, each => each.Text ?? ""), shape),
            ],
        };
    }
}

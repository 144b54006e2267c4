using System.Runtime.CompilerServices;
using System.Text;

namespace OrleansMl.Core.Preprocessing.Jinja;

/// <summary>The variables of a block. A template comes from a user's file, so one budget bounds the time and memory of a rendering.</summary>
internal sealed class TemplateScope(TemplateScope? parent)
{
    private const long MaxWork = 1 << 25;

    /// <summary>An operation costs as much as copying this many characters.</summary>
    public const int OperationCost = 16;

    private readonly Dictionary<string, object?> _variables = [];
    private readonly StrongBox<long> _work = parent?._work ?? new(0);

    public StringBuilder Output { get; init; } = parent?.Output ?? new();

    public object? this[string name]
    {
        get =>
            _variables.TryGetValue(name, out var value) ? value
            : parent is null ? TemplateValues.Undefined
            : parent[name];
        set => _variables[name] = value;
    }

    /// <summary>Counts work before it is done.</summary>
    public void Spend(long work)
    {
        if (
            (_work.Value += OperationCost + work) > MaxWork
            || !RuntimeHelpers.TryEnsureSufficientExecutionStack()
        )
            throw new FormatException("it exceeds the limit on time and memory");
    }

    public void Write(string text)
    {
        Spend(text.Length);
        Output.Append(text);
    }
}

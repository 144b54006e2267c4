using System.Text;

namespace OrleansMl.Core.Preprocessing.Jinja;

/// <summary>The variables of a block. A template comes from a user's file, so all its scopes charge one budget.</summary>
internal sealed class TemplateScope
{
    /// <summary>An operation costs as much as copying this many characters.</summary>
    public const int OperationCost = 16;

    private readonly Dictionary<string, object?> _variables = [];
    private readonly TemplateScope? _parent;
    private readonly TemplateBudget _budget;

    public TemplateScope(TemplateBudget budget)
    {
        _budget = budget;
        Output = new();
    }

    public TemplateScope(TemplateScope parent)
    {
        _parent = parent;
        _budget = parent._budget;
        Output = parent.Output;
    }

    public StringBuilder Output { get; init; }

    public object? this[string name]
    {
        get
        {
            for (var scope = this; scope is not null; scope = scope._parent)
            {
                _budget.Spend(name.Length);
                if (scope._variables.TryGetValue(name, out var value))
                    return value;
            }

            return TemplateValues.Undefined;
        }
        set
        {
            Spend(name.Length);
            _variables[name] = value;
        }
    }

    /// <summary>Counts an operation and its work before it is done.</summary>
    public void Spend(long work) => _budget.Spend(OperationCost + work);

    /// <summary>Counts the creation of some values.</summary>
    public void SpendOnItems(long count) => Spend(count * OperationCost);

    /// <summary>Counts a search, which at worst compares the whole pattern at each position.</summary>
    public void SpendOnSearch(string text, string pattern) =>
        Spend((long)text.Length * pattern.Length / OperationCost);

    /// <summary>Evaluates something one level deeper. Every recursion of a rendering goes through this method.</summary>
    public T Nest<T>(Func<TemplateScope, T> evaluate)
    {
        Spend(0);
        _budget.Enter();
        var result = evaluate(this);
        _budget.Exit();
        return result;
    }

    public void Write(string text)
    {
        Spend(text.Length);
        Output.Append(text);
    }
}

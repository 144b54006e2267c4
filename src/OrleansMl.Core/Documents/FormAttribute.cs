namespace OrleansMl.Core.Documents;

/// <summary>Specifies a custom rule for a key's value.</summary>
/// <param name="rule">A <see cref="ValueRule"/>.</param>
/// <param name="arguments">The rule's constructor arguments.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class FormAttribute(Type rule, params object[] arguments) : Attribute
{
    public ValueRule Rule => (ValueRule)Activator.CreateInstance(rule, arguments)!;
}

namespace OrleansMl.Core.Documents;

/// <summary>A document section that is converted to another object before assignment to its parent property.</summary>
internal interface IConvertibleSection
{
    object Make();
}

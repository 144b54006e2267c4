namespace OrleansMl.Core.Security;

/// <summary>A document that names other resources. The cluster checks them against the project of the document's task or definition.</summary>
public interface IUsesResources
{
    /// <summary>Lists the resources that the document names. The first that it writes determines the project of its task.</summary>
    IEnumerable<ResourceUse> GetUses();

    /// <summary>Lists the resources that are used because the document omits a key.</summary>
    /// <param name="inputs">The task's resolved inputs, by their lineage names.</param>
    IEnumerable<ResourceUse> GetImplicitUses(IReadOnlyList<string> inputs) => [];
}

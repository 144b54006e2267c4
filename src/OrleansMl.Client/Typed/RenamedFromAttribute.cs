namespace OrleansMl.Client.Typed;

/// <summary>
/// Keeps a renamed property's column, and with it the model, its outcomes, its windows and its key. Nothing is trained again, and the
/// old and the new class can run side by side. Datasets and HTTP requests keep using the column's name.
/// </summary>
/// <param name="name">The column's name: the property's first name. Leave it as it is if you rename the property again.</param>
/// <example><code>record Order([property: RenamedFrom("Km")] int DistanceKm, bool Late);</code></example>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field)]
public sealed class RenamedFromAttribute(string name) : Attribute
{
    /// <summary>The column's name.</summary>
    public string Name => name;
}

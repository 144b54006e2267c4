namespace OrleansMl.Core.Documents;

/// <summary>A mapping's instance that knows where it stands, for errors that come out later.</summary>
internal interface IHasDocumentPath
{
    /// <summary>Its key: <c>steps[2]</c>.</summary>
    string Path { get; set; }
}

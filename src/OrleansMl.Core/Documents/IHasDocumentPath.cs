namespace OrleansMl.Core.Documents;

/// <summary>A parsed mapping that records its document path, for errors found later.</summary>
internal interface IHasDocumentPath
{
    /// <summary>The path, such as <c>steps[2]</c>.</summary>
    string Path { get; set; }
}

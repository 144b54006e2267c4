using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Core.Search;

/// <summary>Reads a search definition for display, before or after the search runs.</summary>
public static class SearchForm
{
    /// <summary>Returns the training configuration of a search's first trial. All trials share its data and its target.</summary>
    /// <param name="yaml">The search definition.</param>
    /// <param name="dataset">The version that it names.</param>
    /// <param name="encoders">The encoders that it names.</param>
    /// <exception cref="InvalidInputException">The definition is invalid or does not fit the dataset.</exception>
    public static string WriteFirstTrial(
        string yaml,
        DatasetManifest dataset,
        IReadOnlyList<EncoderFile>? encoders = null
    )
    {
        var search = Read(yaml, out var errors)
            ?? throw DocumentError.ToException("search definition", errors);
        var spaces = SearchSubject.SpacesOf(
            search with
            {
                EncoderFiles = encoders ?? [],
            },
            dataset,
            SearchSubject.ModelOf(search, dataset)
        );
        return spaces[0].Space.Write(new Dictionary<string, string>());
    }

    /// <summary>Returns the definition; null if it is invalid.</summary>
    internal static SearchDocument? TryRead(string yaml) => Read(yaml, out _);

    private static SearchDocument? Read(string yaml, out IReadOnlyList<DocumentError> errors)
    {
        var limits = new DocumentLimits { MaxDocumentBytes = 256 << 10 };
        return Document.TryRead<SearchDocument, SearchDocument>(
            yaml,
            limits,
            (search, _) => search,
            out var result,
            out errors
        )
            ? result
            : null;
    }
}

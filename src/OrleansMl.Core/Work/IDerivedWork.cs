namespace OrleansMl.Core.Work;

/// <summary>A task whose result depends only on its document and immutable inputs. It is recorded in the lineage, and an identical task reuses the result.</summary>
public interface IDerivedWork<in TDocument, in TResult>
{
    /// <summary>Checks whether the resources that a cached result references still exist.</summary>
    Task<bool> IsReusableAsync(TResult result, CancellationToken cancellationToken) =>
        Task.FromResult(true);

    /// <summary>
    /// Lists the result's dependencies other than the document, such as <c>data/fashion@3</c> or <c>model/churn@7</c>. Resolves mutable
    /// references to exact versions.
    /// </summary>
    Task<IReadOnlyList<string>> FindInputsAsync(
        TDocument document,
        CancellationToken cancellationToken
    );
}

namespace OrleansMl.Grains.Work;

/// <summary>The names that distinguish one type of task grain.</summary>
/// <param name="Noun">The word for the task at the start of an error message.</param>
/// <param name="OwnerPrefix">The prefix of the owner name under which the task references artifacts and datasets.</param>
/// <param name="CatalogKind">The kind of the task's catalog row.</param>
internal sealed record WorkItemNames(string Noun, string OwnerPrefix, string CatalogKind);

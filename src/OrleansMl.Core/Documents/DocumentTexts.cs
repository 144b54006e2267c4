namespace OrleansMl.Core.Documents;

/// <summary>String formats shared by keys of several documents.</summary>
internal static class DocumentTexts
{
    public const string Resource =
        "1 to 100 lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit";
    public const string ResourcePattern = "^[a-z0-9][a-z0-9._-]*$";

    public const string Model = "a model reference: name, name@version or name@alias";
    public const string ModelPattern = "^[a-z0-9][a-z0-9._-]{0,99}(@[a-z0-9][a-z0-9._-]{0,99})?$";

    public const string Dataset = "a dataset reference: name, name@version or name@latest";
    public const string DatasetPattern = "^[a-z0-9][a-z0-9._-]{0,99}(@([1-9][0-9]{0,8}|latest))?$";

    /// <summary>The maximum length of a name with a reference.</summary>
    public const int ReferenceLength = 201;

    public const string Column = "a column name";
    public const int ColumnLength = 200;
}

using OrleansMl.Core.ModelImport;
using OrleansMl.Core.Tests.Training.Configuration;

namespace OrleansMl.Core.Tests.ModelImport;

public sealed class PreprocessingDocumentTests
{
    [Fact]
    public void The_reference_lists_every_key_of_a_preprocessing_file() =>
        RepositoryFiles.AssertKeys("preprocessing.md", typeof(PreprocessingDocument));
}

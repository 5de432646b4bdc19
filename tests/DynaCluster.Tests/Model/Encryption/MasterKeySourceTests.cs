using System.Text;
using DynaCluster.Model.Encryption;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Model.Encryption;

public sealed class MasterKeySourceTests : IDisposable
{
    private static readonly byte[] s_key = [.. Enumerable.Range(200, 32).Select(static one => (byte)one)];
    private static readonly string s_hex = Convert.ToHexString(s_key);

    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task A_file_may_hold_hexadecimal_Base64_or_raw_bytes_as_editors_save_them()
    {
        byte[][] forms =
        [
            s_key, Encoding.UTF8.GetBytes(s_hex.ToLowerInvariant()),
            [0xEF, 0xBB, 0xBF, .. Encoding.UTF8.GetBytes(s_hex)],
            Encoding.UTF8.GetBytes(Convert.ToBase64String(s_key) + "\r\n"),
            [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(s_hex + "\r\n")],
        ];
        foreach (byte[] form in forms)
        {
            File.WriteAllBytes(_folder["key"], form);
            Assert.Equal(MasterKeys.IdOf(s_key), (await ReadAsync("file:" + _folder["key"])).Primary);
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("correct horse battery staple 123")]
    [InlineData("00112233445566778899aabbccddeeff0011")]
    public async Task Other_text_is_rejected_and_not_quoted(string text)
    {
        File.WriteAllText(_folder["key"], text);
        string message = await FailureAsync("file:" + _folder["key"]);
        Assert.Contains("not a key of 32 bytes", message);
        Assert.True(text.Length == 0 || !message.Contains(text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_missing_file_variable_or_program_is_named()
    {
        Assert.Contains(_folder["none"], await FailureAsync("file:" + _folder["none"]));
        Assert.Contains("env:NO_SUCH_KEY: The variable is not set", await FailureAsync("env:NO_SUCH_KEY"));
        Assert.DoesNotContain("hunter2", await FailureAsync("exec:no-such-program --password hunter2"));
    }

    [Fact]
    public async Task A_command_gets_its_words_without_a_shell()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs cat");
        File.WriteAllText(_folder["a, $key; *"], s_hex);
        string source = Assert.Single(MasterKeySource.Split($"exec:cat '{_folder["a, $key; *"]}'"));
        Assert.Equal(MasterKeys.IdOf(s_key), (await ReadAsync(source)).Primary);
    }

    [Fact]
    public async Task HazardR53_A_command_that_fails_is_run_again()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "needs sh");
        string script = $"test -e {_folder["up"]} && echo {s_hex} || {{ touch {_folder["up"]}; exit 1; }}";
        Assert.Equal(MasterKeys.IdOf(s_key), (await ReadAsync($"exec:sh -c \"{script}\"")).Primary);
    }

    public void Dispose() => _folder.Dispose();

    private static Task<MasterKeys> ReadAsync(string source)
        => MasterKeySource.ReadAsync([source], TimeProvider.System, TestContext.Current.CancellationToken);

    private static async Task<string> FailureAsync(string source)
        => (await Assert.ThrowsAsync<MasterKeyException>(() => ReadAsync(source))).Message;
}
